#!/bin/sh
# imagegen-network: finds the boot server, on the links of the profile. Fails after ten minutes. Written by imagegen.
# With imagegen.network=profile on the command line there is no such server, and the links are all there is to do.
# With imagegen.server=none, the machine takes the addresses of its profile, and also a lease if it gets one.
run=/run/imagegen
net=/sys/class/net
word() { sed -n "s/.* imagegen\.$1=\([^ ]*\).*/\1/p" /proc/cmdline; }
uptime() { cut -d . -f 1 /proc/uptime; }
own_cards() { for card in $(imagegen-links list card); do [ ! -e "$net/$card" ] || echo "$card"; done; }
all_cards() { for card in "$net"/*; do [ ! -e "$card/device" ] || echo "${card##*/}"; done; }
# udhcpc stays, to renew the lease.
lease() { udhcpc -C -V imagegen -t 5 -T 2 -x "hostname:$(hostname)" -s /etc/imagegen/lease -i "$@" > /dev/null 2>&1; }

# The operator connects to the profile's addresses, which another DHCP server does not know.
add_addresses() {
  imagegen-order > /dev/null && was_reached=yes || was_reached=
  imagegen-addresses > $run/added
  if [ -s $run/added ] && [ -n "$was_reached" ] && ! imagegen-order > /dev/null; then
    imagegen-say "IMAGEGEN-NETWORK not taking the addresses of the profile: they lose the route to the boot server"
    while read -r address interface; do ip addr del "$address" dev "$interface"; done < $run/added
  fi
}

# ask INTERFACE…: ends the script with the first lease.
ask() {
  for interface; do
    [ ! -e "$net/$interface/master" ] && [ "$(cat "$net/$interface/carrier" 2> /dev/null)" = 1 ] || continue
    lease "$interface" -n || continue
    cat "$net/$interface/address" > $run/mac
    [ "$server" = none ] || add_addresses
    exit 0
  done
}

# finish: ends the script with the addresses that there are.
finish() {
  card=$({ own_cards; all_cards; } | head -n 1)
  cat "$net/$card/bonding_slave/perm_hwaddr" 2> /dev/null > $run/mac || cat "$net/$card/address" > $run/mac
  exit 0
}

if [ "$(word network)" = profile ]; then
  # Some drivers find their cards in the background.
  for _ in $(seq 30); do
    imagegen-links form && break
    sleep 1
    imagegen-drivers
  done
  for interface in $(imagegen-links list dhcp); do lease "$interface" -b; done
  imagegen-links address
  finish
fi

server=$(word server)
case $server in \[*) family=-6 ;; *) family=-4 ;; esac
[ "$server" != none ] || imagegen-say "IMAGEGEN-NETWORK setting the addresses of the profile, and asking for a lease"
start=$(uptime)
rounds=0
# shellcheck disable=SC2046  # names of interfaces
while [ "$(uptime)" -lt $((start + 600)) ]; do
  rounds=$((rounds + 1))
  # A switch may treat the ports of a new machine as single ones. A minute is enough for its spanning tree.
  if [ $((($(uptime) - start) / 60 % 3)) = 2 ]; then imagegen-links undo; else imagegen-links form; fi
  # A lease comes second, so that its gateway wins in a network for installations.
  [ "$server" != none ] || imagegen-links address
  [ $family = -6 ] || ask $(imagegen-links list addressed)
  if [ "$server" = none ]; then
    if [ "$(uptime)" -ge $((start + 10)) ] && [ -n "$(ip -o addr show scope global)" ]; then
      # A switch may take longer to open its port, so DHCP goes on in the background.
      for interface in $(for kind in addressed bond card; do imagegen-links list $kind; done | sort -u); do
        [ -e "$net/$interface/master" ] || lease "$interface" &
      done
      finish
    fi
  elif [ -n "$server" ]; then
    echo "$server" > $run/server
    imagegen-addresses > /dev/null
    imagegen-links route
    if imagegen-order > /dev/null; then finish; fi
    for interface in $(imagegen-links list address); do ip -4 addr flush dev "$interface" 2> /dev/null; done
  fi
  if [ $family = -4 ]; then
    # The untagged network may be one for installations only.
    ask $({ imagegen-links list bond; imagegen-links list card; } | grep -v -x -F -e "$(imagegen-links list addressed; echo -)")
  fi
  # A card may have been replaced. Another may be in another network, so it gets its turn only if none of the profile's exists.
  if [ -z "$(own_cards)" ] && { [ "$rounds" -ge 5 ] || [ -z "$(imagegen-links list card)" ]; }; then
    for card in $(all_cards); do ip link set "$card" up; done
    [ $family = -6 ] || ask $(all_cards)
  fi
  if [ $((rounds % 30)) = 5 ]; then
    imagegen-say "IMAGEGEN-NETWORK none: no link of this node has reached a boot server; still trying"
    imagegen-inventory 2> /dev/null | while read -r line; do imagegen-say "IMAGEGEN-$line"; done
  fi
  sleep 1
  imagegen-drivers
done
exit 1
