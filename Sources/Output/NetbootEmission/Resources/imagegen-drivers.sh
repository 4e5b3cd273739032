#!/bin/sh
# imagegen-drivers: loads the drivers of the devices that this machine has. Written by imagegen.
seen=/run/imagegen/aliases
[ -e "$seen" ] || echo none > "$seen"
# A controller's driver brings new devices.
while cat /sys/bus/*/devices/*/modalias 2> /dev/null | sort -u | grep -v -x -F -f "$seen" > "$seen.new"; do
  cat "$seen.new" >> "$seen"
  tr '\n' '\000' < "$seen.new" | xargs -0 modprobe -q -a 2> /dev/null
done
exit 0
