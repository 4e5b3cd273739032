#!/bin/sh
# Runs before a service stops. If one of its mounts is about to stop too, the watching unit starts again and waits for it.
# shellcheck disable=SC2086,SC2154  # list-mounts.sh sets the variables, and $mounts is a list.
systemctl list-jobs --no-legend -- $mounts | grep -qE ' (stop|restart) ' || exec rm -f "$marker"
[ "$(systemctl is-system-running)" != stopping ] || exit 0
# A service that had already ended by itself stays down.
case $(systemctl is-active -- "$1") in inactive | failed) [ -e "$marker" ] || exit 0 ;; esac
touch "$marker"
exec systemctl start --no-block -- "$0"
