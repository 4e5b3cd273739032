#!/bin/sh
# imagegen-addresses: adds the profile's addresses to the links that are up, beside any lease. An IPv4 address that another
# host answers for is left out, and listed in `conflicts`. Prints each new address with its interface. Written by imagegen.
run=/run/imagegen
: > $run/conflicts
[ -r /etc/imagegen/links ] || exit 0
sed -n 's/^address //p' /etc/imagegen/links | while read -r interface address; do
  [ "$(cat "/sys/class/net/$interface/carrier" 2> /dev/null)" = 1 ] || continue
  if ip -o addr show dev "$interface" | grep -q -F " ${address%/*}/"; then continue; fi
  case $address in
    # The kernel itself looks for another host with an IPv6 address.
    *:*) ;;
    *)
      if ! answer=$(arping -D -c 2 -w 2 -I "$interface" "${address%/*}" 2>&1); then
        case $answer in *reply*) echo "${address%/*}" >> $run/conflicts ;; esac
        imagegen-say "IMAGEGEN-NETWORK not taking ${address%/*}: $(echo "$answer" | grep -m 1 -e reply -e arping:)"
        continue
      fi
      ;;
  esac
  ip addr add "$address" dev "$interface" && echo "$address $interface"
done
exit 0
