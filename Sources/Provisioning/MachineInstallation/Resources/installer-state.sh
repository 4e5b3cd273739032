#!/bin/sh
# installer-state NONCE [release]: prints what runs on the machine: the installer of this order and how far it is, the system
# that it has installed, or neither. `release` lets the installer restart, unless its disk is half written.
run=/run/imagegen
echo "boot $(cat /proc/sys/kernel/random/boot_id)"
if grep -q -s " $1 " /var/lib/imagegen-os/order; then
  echo system installed
elif grep -q " imagegen.nonce=$1" /proc/cmdline; then
  echo system installer
  : > $run/heard
  [ "$2" != release ] || : > $run/released
  [ -e $run/ready ] || exit 0
  echo ready yes
  sed 's/^/unfit /' $run/fit
  sed 's/^/found /' $run/disks
  sed 's/^/matched /' $run/matched
  sed 's/^/stage /' $run/stages 2> /dev/null
  [ ! -e $run/claimed ] || echo claimed yes
fi
