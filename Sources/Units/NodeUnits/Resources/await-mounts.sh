#!/bin/sh
# Runs after each attempt to start a service. If a mount is missing, it waits for that, and then starts the service.
# shellcheck disable=SC2086,SC2154  # list-mounts.sh sets the variables, and $mounts is a list.
states() { systemctl is-active -- $mounts; }
are_mounted() { [ "$(states | sort -u)" = active ] && [ -z "$(systemctl list-jobs --no-legend -- $mounts)" ]; }
# The boot has not created the service's directories on a file system that was mounted late.
create_below() { systemd-run --quiet --collect --service-type=oneshot systemd-tmpfiles --create --prefix="$1"; }
create_directories() { for mount in $mounts; do create_below "$(systemctl show --value --property=Where -- "$mount")"; done; }
if systemctl is-active --quiet -- "$1"; then exec rm -f "$marker"; fi
are_mounted || { echo "$1 waits for" $mounts; touch "$marker"; }
# After a slow mount, the service fails with 226 for lack of a directory, and its own restart delay applies.
if [ "$(systemctl show --value --property=ExecMainStatus -- "$1")" = 226 ] && are_mounted; then create_directories; fi
[ -e "$marker" ] || exit 0
until are_mounted; do sleep 2; done
create_directories
rm -f "$marker"
exec systemctl start --no-block -- "$1"
