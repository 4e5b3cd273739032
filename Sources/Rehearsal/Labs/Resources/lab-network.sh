#!/bin/bash
# A lab's network: one switch for all hosts, and a router with a route to each of them and to nowhere else. The operator is at the
# router. A second switch stands in for the networks with `managed: false`. All of this runs in the keeper's namespaces.
: "${lab:?}"
# Outside every network of a fleet, so the operator is a client, not a peer.
router=169.254.0.1 router6=fd69:6d67:656e::1

make_network() {
  local setting
  for setting in ip_forward=1 conf/{all,default}/{send_redirects,rp_filter}=0 conf/all/accept_local=1; do
    echo "${setting#*=}" >"/proc/sys/net/ipv4/${setting%=*}"
  done
  ip -batch - <<-END
		link set lo up
		link add br0 address 02:00:00:00:00:00 type bridge mcast_snooping 0
		address add $router/32 dev br0
		link set br0 up
		link add br1 type bridge mcast_snooping 0
		link set br1 up
	END
  has_ipv6 || return 0
  echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
  printf 'address add %s dev br0 nodad\n' fe80::1/64 "$router6/128" | ip -batch -
}

has_ipv6() { grep -qsx 0 /proc/sys/net/ipv6/conf/br0/disable_ipv6; }

# routes add|delete NODE OPTION…
routes() {
  local address source
  # shellcheck disable=SC2013
  for address in $(cut -d / -f 1 "$lab/hosts/$2/addresses"); do
    source=$router && [[ $address != *:* ]] || source=$router6
    ip route "$1" "$address" src "$source" "${@:3}"
  done
}

port_of() { echo "host$(<"$lab/hosts/$1/number")"; }

# plug NODE: gives the new network namespace that this runs in a card, with a cable to the switch.
plug() {
  local port address number switch
  port=$(port_of "$1") number=$(<"$lab/hosts/$1/number") switch=$(keeper)
  nsenter --target "$switch" --net ip link delete "$port" 2>/dev/null || true
  # The same MAC address after each boot, as its neighbours remember it.
  ip link add eth0 address "$(printf 02:00:00:00:%02x:%02x $((number / 256)) $((number % 256)))" type veth peer name "$port" netns "$switch"
  {
    printf 'link set %s up\n' lo eth0
    while read -r address; do
      if [[ $address == *:* ]]; then echo "address add $address dev eth0 nodad"; else echo "address add $address dev eth0"; fi
    done <"$lab/hosts/$1/addresses"
    ! grep -qv : "$lab/hosts/$1/addresses" || echo "route add default via $router dev eth0 onlink"
    ! grep -q : "$lab/hosts/$1/addresses" || echo 'route add ::/0 via fe80::1 dev eth0'
  } | ip -batch -
  nsenter --target "$switch" --net ip link set "$port" master br0
  plug_unmanaged "$1" "$switch"
  [[ -e $lab/hosts/$1/cut ]] || nsenter --target "$switch" --net ip link set "$port" up
}

# plug_unmanaged NODE KEEPER: gives the same namespace an interface with the node's unmanaged addresses, if it has any. The high
# metric lets a real tunnel of the host take over.
plug_unmanaged() {
  local port address number
  port=$(port_of "$1")u number=$(<"$lab/hosts/$1/number")
  nsenter --target "$2" --net ip link delete "$port" 2>/dev/null || true
  [[ -s $lab/hosts/$1/unmanaged ]] || return 0
  ip link add unmanaged0 address "$(printf 02:00:00:01:%02x:%02x $((number / 256)) $((number % 256)))" type veth peer name "$port" netns "$2"
  ip link set unmanaged0 up
  while read -r address; do
    if [[ $address == *:* ]]; then
      ip address add "$address" dev unmanaged0 metric 4096 nodad
    else
      ip address add "$address" dev unmanaged0 metric 4096
    fi
  done <"$lab/hosts/$1/unmanaged"
  nsenter --target "$2" --net ip link set "$port" master br1
  [[ -e $lab/hosts/$1/cut ]] || nsenter --target "$2" --net ip link set "$port" up
}

# set_port NODE up|down. A host that is off has no port.
set_port() {
  local port
  for port in "$(port_of "$1")"{,u}; do
    ! ip link show "$port" &>/dev/null || ip link set "$port" "$2" 2>/dev/null || true
  done
}

cut_cable() { : >"$lab/hosts/$1/cut" && set_port "$1" down; }

mend_cable() { rm -f "$lab/hosts/$1/cut" && set_port "$1" up; }

# What the operator sends takes a detour through the TUN device `wire`, whose program holds each packet back for the round trip.
# netem would do, but many kernels lack it.
run_wire() { IMAGEGEN_LAB=$lab exec "$(<"$lab/program")" lab wire "$1"; }

# delay MILLISECONDS
delay() {
  local host end=$((SECONDS + 20))
  # Its program ends with the device.
  ip link delete wire 2>/dev/null || true
  (($1 > 0)) || return 0
  ip tuntap add wire mode tun
  ip link set wire txqueuelen 20000 up
  ask_keeper run_wire "$1"
  until [[ $(ip link show wire) == *LOWER_UP* ]]; do
    ((SECONDS < end)) || { tail -n 1 "$lab/log" >&2 && return 1; }
    sleep 0.02
  done
  [[ -n $(ip rule list table 100) ]] || { ip rule add iif lo table 100 && { ! has_ipv6 || ip -6 rule add iif lo table 100; }; }
  for host in "$lab"/hosts/*/addresses; do host=${host%/*} && routes replace "${host##*/}" dev wire table 100; done
}
