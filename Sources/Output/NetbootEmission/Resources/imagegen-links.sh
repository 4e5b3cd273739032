#!/bin/sh
# imagegen-links form|undo|address|route|list WORD: gives the machine the interfaces of its profile. Written by imagegen.
# form: cards, bonds, VLANs and bridges; fails while a card is missing. undo: the cards alone again.
# address: the addresses, routes and name servers that the profile states. route: the last two alone.
# list: the interfaces with such a line. Each can be repeated.
plan=${IMAGEGEN_LINKS:-/etc/imagegen/links}
net=/sys/class/net
[ -r "$plan" ] || exit 0
status=0

form_card() {
  [ ! -e "$net/$1" ] || return 0
  for card in "$net"/*; do
    # Bonds and VLANs have the addresses of their cards.
    case ${card##*/} in link*) continue ;; esac
    [ "$(cat "$card/address" 2> /dev/null)" = "$2" ] || continue
    ip link set "${card##*/}" down && ip link set "${card##*/}" name "$1"
    return
  done
  return 1
}

# join MASTER PORT…
join() {
  master=$1
  shift
  for port; do
    if [ -e "$net/$port" ] && [ ! -e "$net/$port/master" ]; then
      ip link set "$port" down && ip link set "$port" master "$master"
    fi
  done
}

form_bond() {
  if [ ! -e "$net/$1" ]; then
    modprobe -q bonding max_bonds=0
    # busybox's ip knows no options of bonds.
    echo "+$1" > $net/bonding_masters && echo "$2" > "$net/$1/bonding/mode" || return
    echo 100 > "$net/$1/bonding/miimon"
    [ "$2" != 802.3ad ] || echo fast > "$net/$1/bonding/lacp_rate"
  fi
  bond=$1
  shift 2
  join "$bond" "$@"
}

form_vlan() { [ -e "$net/$1" ] || { [ -e "$net/$3" ] && ip link add link "$3" name "$1" type vlan id "$2"; }; }
form_bridge() { { [ -e "$net/$1" ] || ip link add name "$1" type bridge; } && join "$@"; }
form_mtu() { [ ! -e "$net/$1" ] || ip link set "$1" mtu "$2"; }
form_static6() { [ ! -e "$net/$1" ] || echo 0 > "/proc/sys/net/ipv6/conf/$1/accept_ra"; }

# route INTERFACE DESTINATION ROUTER. The router of a rented server's /32 is in none of its networks.
route() {
  case $3 in *:*) family=-6 ;; *) family=-4 ;; esac
  ip $family route replace "$3" dev "$1" && ip $family route replace "$2" via "$3" dev "$1"
}

# shellcheck disable=SC2086  # the rest of a line is words
case $1 in
  form)
    while read -r word interface rest; do
      case $word in card | bond | vlan | bridge | mtu | static6) "form_$word" "$interface" $rest || status=1 ;; esac
    done < "$plan"
    # Other cards stay down: a driver that hangs while it opens its card blocks all networking.
    while read -r word interface _; do
      case $word in card | bond | vlan | bridge) [ ! -e "$net/$interface" ] || ip link set "$interface" up ;; esac
    done < "$plan"
    ;;
  undo)
    while read -r word interface _; do
      case $word in bond | vlan | bridge) [ ! -e "$net/$interface" ] || ip link delete "$interface" ;; esac
    done < "$plan"
    for interface in $("$0" list card); do [ ! -e "$net/$interface" ] || ip link set "$interface" up; done
    ;;
  address | route)
    while read -r word interface rest; do
      [ -e "$net/$interface" ] || continue
      case $word in
        address) [ "$1" = route ] || ip addr replace "$rest" dev "$interface" || status=1 ;;
        route) route "$interface" $rest || status=1 ;;
      esac
    done < "$plan"
    sed -n 's/^dns [^ ]*/nameserver/p' "$plan" > "${IMAGEGEN_RESOLVER:-/etc/resolv.conf}"
    ;;
  list) sed -n "s/^$2 \([^ ]*\).*/\1/p" "$plan" ;;
  *) echo "usage: imagegen-links form|undo|address|route|list WORD" >&2; exit 2 ;;
esac
exit $status
