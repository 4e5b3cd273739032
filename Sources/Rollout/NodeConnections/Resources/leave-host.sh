#!/bin/sh
# leave-host ACCOUNT DIRECTORY VERB [OPTION]…: deletes the bundles in a directory of the account's home, and has the installer
# leave the host. It runs as a unit of the node's own, which no lost connection can end.
home=$(getent passwd "$1" | cut -d : -f 6) bundles=$2 unit=imagegen-leave.service
shift 2
if [ -d "$home/$bundles" ]; then
  (cd "$home" && rm -f "$bundles"/*.tar && rmdir --parents --ignore-fail-on-non-empty "$bundles") || exit
fi
while [ "$(systemctl is-active $unit)" = activating ]; do sleep 1; done
systemctl stop imagegen-deploy.service 2>/dev/null
systemctl reset-failed imagegen-deploy.service 2>/dev/null
# The run before this one may have ended meanwhile.
program=$(command -v imagegen-install) || exit 0
log=$(mktemp /run/imagegen-leave.XXXXXX) || exit
trap 'rm -f "$log"' EXIT
said=$(systemd-run --quiet --collect --unit=$unit --service-type=oneshot --description="imagegen $1" \
  --property="StandardError=file:$log" "$program" "$@" --json 2>&1)
status=$?
if [ -s "$log" ]; then cat "$log"; else printf '%s\n' "$said"; fi >&2
exit $status
