#!/bin/sh
# watch-switch: waits up to five seconds for the end of the switch. Prints its last lines as entries of the journal, then its
# state, whether a unit of the node is stopping, and its exit status. blank.sh comes before this script.
look() {
  properties=$(systemctl show --property=SubState,MainPID,InvocationID,ExecMainStatus imagegen-deploy.service)
  state='' process=0 invocation='' status=''
  for line in $properties; do
    case $line in
      SubState=*) state=${line#*=} ;;
      MainPID=*) process=${line#*=} ;;
      InvocationID=*) invocation=${line#*=} ;;
      ExecMainStatus=*) status=${line#*=} ;;
    esac
  done
}

# A NixOS activation gets more time while the operator reaches the node.
touch /run/imagegen-deploy/watched 2>/dev/null
look
if [ "$state" = running ] && [ "$process" != 0 ]; then
  timeout 5 tail --pid="$process" --sleep-interval=0.02 -f /dev/null
  look
fi
case $state in
  exited) echo "$state $status"; exit ;;
  failed) journalctl --sync 2>/dev/null ;;
  # The caller asks again at once.
  *) sleep 0.1 ;;
esac
[ -z "$invocation" ] ||
  journalctl --no-pager --quiet --all --output=json --output-fields=MESSAGE _SYSTEMD_INVOCATION_ID="$invocation" 2>/dev/null |
  tail -n 50 | blank --json
stopping=$(systemctl list-units --type=service --state=deactivating --no-legend)
echo "$state ${stopping:+stopping }$status"
