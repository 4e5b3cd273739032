#!/bin/sh
# imagegen-say TEXT: writes a line on every console of the kernel. Written by imagegen.
for console in $(cat /sys/class/tty/console/active); do
  # A line of a slow terminal ends with both.
  printf '%s\r\n' "$*" > "/dev/$console"
done
