#!/bin/sh
# begin-switch SCRIPT-BYTES SECRETS-DIRECTORY SECRETS-BYTES BUSY-STATUS SUCCESS-STATUSES
# Starts a script as a unit of the node's own, which no lost connection can end.
# Standard input: the script, then a tar archive that it finds unpacked in the directory.
size=$1 secrets=$2 secrets_size=$3 busy=$4 successes=$5
unit=imagegen-deploy.service script=/run/imagegen-deploy/script
# A switch removes its directory when it ends.
if [ -e /run/imagegen-deploy ] && [ "$(systemctl show --property=SubState --value $unit)" = running ]; then
  echo 'another switch is in progress' >&2
  exit "$busy"
fi
systemctl stop $unit 2>/dev/null
umask 077
[ ! -e /run/imagegen-deploy ] || rm -rf /run/imagegen-deploy

start() {
  mkdir -p "$secrets" && head -c "$size" >$script && [ "$(stat -c %s $script)" = "$size" ] || return
  [ "$secrets_size" = 0 ] || tar -C "$secrets" --no-same-owner -xpf - || return
  # A switch that has failed keeps its name.
  run 2>/dev/null || { systemctl reset-failed $unit 2>/dev/null; run; }
}

run() {
  systemd-run --quiet --unit=$unit --property=RemainAfterExit=yes --property="SuccessExitStatus=$successes" \
    --description='imagegen deploy' /bin/sh $script
}
start || { rm -rf /run/imagegen-deploy; exit 1; }
