#!/bin/sh
# What udhcpc runs. Written by imagegen.
# shellcheck disable=SC2154  # udhcpc sets these
[ "$1" = bound ] || [ "$1" = renew ] || exit 0
ip addr replace "$ip/$mask" dev "$interface"
for gateway in $router; do ip route replace default via "$gateway"; break; done
: > /etc/resolv.conf
for server in $dns; do echo "nameserver $server" >> /etc/resolv.conf; done
# Who gave the boot files takes reports: the command line names it where addresses are somebody else's, or else it is
# DHCP's next server, or the DHCP server itself.
case $siaddr in "" | 0.0.0.0) siaddr=$serverid ;; esac
named=$(sed -n 's/.* imagegen\.server=\([^ ]*\).*/\1/p' /proc/cmdline)
[ "$named" = none ] || echo "${named:-$siaddr}" > /run/imagegen/server
