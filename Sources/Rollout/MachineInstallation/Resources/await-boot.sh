#!/bin/sh
# await-boot: waits for the end of the boot, and for a time server: a node refuses releases before its clock is set.
timeout 300 systemctl is-system-running --wait
for _ in $(seq 60); do
  [ "$(timedatectl show --property NTPSynchronized --value)" != yes ] || break
  sleep 2
done
