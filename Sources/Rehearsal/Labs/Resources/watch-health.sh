#!/bin/sh
# watch-health STOP-FILE: prints the time and the services' health, at most 20 times a second, until the file exists.
# All hosts have the same uptime, that of the lab's machine.
until [ -e "$1" ]; do
  read -r now _ </proc/uptime
  printf '%s %s\n' "$now" "$(imagegen-install health --timeout 0 --json 2>/dev/null)"
  sleep 0.05
done
rm "$1"
