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
{ true >/run/imagegen-deploy/watched; } 2>/dev/null
# The switch may not have come to its first line yet.
[ -s /run/imagegen-deploy/process ] || [ ! -e /run/imagegen-deploy ] || sleep 0.1
# The file stays open, as a switch that succeeds may add its last state to it before it removes it.
if { command exec 3</run/imagegen-deploy/process && read -r process <&3; } 2>/dev/null; then state=running; else look; fi
if [ "$state" = running ] && [ "$process" != 0 ]; then
  timeout 5 tail --pid="$process" --sleep-interval=0.02 -f /dev/null
  if { read -r state <&3; } 2>/dev/null && [ ! -e /run/imagegen-deploy ]; then echo "$state"; exit; fi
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
