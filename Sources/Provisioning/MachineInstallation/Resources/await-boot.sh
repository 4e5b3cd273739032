#!/bin/sh
# await-boot: waits for the end of the boot, and for a time server: a node refuses releases before its clock is set.
timeout 300 systemctl is-system-running --wait
for _ in $(seq 60); do
  [ "$(timedatectl show --property NTPSynchronized --value)" != yes ] || break
  sleep 2
done
# A rollout cannot begin while the node installs the release that came with its system. That gets one more try with the clock.
unit=imagegen-first-release.service
is_in_state() { [ "$(systemctl show --property SubState --value $unit)" = "$1" ]; }
if is_in_state auto-restart; then systemctl restart $unit; fi
for _ in $(seq 1200); do
  is_in_state running || break
  sleep 1
done
if is_in_state auto-restart; then systemctl stop $unit; fi
