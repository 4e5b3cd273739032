#!/bin/sh
# Runs after a container runtime has stopped. Without it, a shutdown waits 90 s for containers that ignore SIGTERM.
# The lines are joined into one, so each has to be a whole command.
# shellcheck disable=SC2086  # The variables are lists of process IDs.
PATH=/run/current-system/sw/bin:/usr/bin:/bin
[ "$(systemctl is-system-running)" = stopping ] || exit 0
# The runtime has left a shim for each container in the unit's control group, and the containers are their children.
group=/sys/fs/cgroup$(sed -n 's,/.control$,,; s/^0:://p' /proc/self/cgroup)
case $group in *.service) ;; *) exit 0 ;; esac
shims=$(find "$group" -name cgroup.procs -exec cat {} + | grep -vx $$)
containers=$(for shim in $shims; do grep -lsx "PPid:.$shim" /proc/[0-9]*/status; done | cut -d / -f 3)
for pid in $containers; do kill $pid; done
for pid in $containers; do timeout 10 tail --pid=$pid -s 0.1 -f /dev/null & done
wait
kill -KILL $containers $shims 2>/dev/null
