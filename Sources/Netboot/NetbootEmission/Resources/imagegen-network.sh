#!/bin/sh
# imagegen-network: DHCP on the cards that the profile gives this node, and then on the others too: one may have been
# replaced. Fails after ten minutes. Written by imagegen.
macs=$(imagegen-fact mac | tr '\n' ' ')
while [ "$(cut -d . -f 1 /proc/uptime)" -lt 600 ]; do
  # Other cards stay down: a driver that hangs while it opens its card blocks all networking.
  cards=
  for card in /sys/class/net/*; do
    [ -e "$card/device" ] || continue
    case " $macs" in " " | *" $(cat "$card/address") "*) ;; *) continue ;; esac
    ip link set "${card##*/}" up && cards="$cards $card"
  done
  for card in $cards; do
    [ "$(cat "$card/carrier" 2> /dev/null)" = 1 ] || continue
    # udhcpc stays, to renew the lease.
    if udhcpc -i "${card##*/}" -n -C -V imagegen -t 5 -T 2 -x "hostname:$(hostname)" -s /etc/imagegen/lease > /dev/null 2>&1; then
      cat "$card/address" > /run/imagegen/mac
      exit 0
    fi
  done
  rounds=$((${rounds:-0} + 1))
  # Another card may be in another network, so it gets its turn only if none of the profile's exists.
  if [ "$rounds" -ge 5 ] && [ -z "$(for mac in $macs; do grep -l "$mac" /sys/class/net/*/address; done)" ]; then macs=; fi
  if [ $((rounds % 30)) = 5 ]; then
    imagegen-say "IMAGEGEN-NETWORK none: no card of this node got an address; still trying"
    imagegen-inventory 2> /dev/null | while read -r line; do imagegen-say "IMAGEGEN-$line"; done
  fi
  sleep 1
  imagegen-drivers
done
exit 1
