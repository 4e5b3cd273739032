#!/bin/sh
# watch-switch: waits up to five seconds for the end of the switch. Prints its last lines as entries of the journal, then its
# state, whether a unit of the node is stopping, and its exit status.
show() { systemctl show --property="$1" --value imagegen-deploy.service; }
# A NixOS activation gets more time while the operator reaches the node.
touch /run/imagegen-deploy/watched 2>/dev/null
for pause in 0.1 0.1 0.2 0.2 0.4 0.5 0.5 0.5 0.5 0.5 0.5 0.5 0.5; do
  [ "$(show SubState)" = running ] || break
  sleep $pause
done
state=$(show SubState) invocation=$(show InvocationID)
[ "$state" != failed ] || journalctl --sync 2>/dev/null
[ -z "$invocation" ] ||
  journalctl --no-pager --quiet --all --output=json --output-fields=MESSAGE _SYSTEMD_INVOCATION_ID="$invocation" 2>/dev/null |
  tail -n 50
stopping=$(systemctl list-units --type=service --state=deactivating --no-legend)
echo "$state ${stopping:+stopping }$(show ExecMainStatus)"
