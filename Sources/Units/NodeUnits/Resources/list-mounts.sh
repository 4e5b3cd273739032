#!/bin/sh
# The start of await-mounts.sh and note-mount-stop.sh. $0 is the watching unit, and $1 is the service that it watches.
# The lines of these scripts are joined into one, so each has to be a whole command.
# shellcheck disable=SC2034  # The other scripts use the variables.
set -f
# systemctl quotes the names that contain a backslash.
mounts=$(systemctl show --value --property=Requires -- "$1" | tr -d '"' | tr ' ' '\n' | sed -n 's/\\\\/\\/g; /^-\.mount$/d; /\.mount$/p')
[ -n "$mounts" ] || exit 0
# This file exists while the service is down only because of a mount.
marker=$RUNTIME_DIRECTORY/$1
