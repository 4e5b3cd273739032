#!/bin/sh
# read-journal UNIT LINES [FAILED]: prints the last lines that a unit wrote under the release of the last switch.
# FAILED: when the switch gave up, in microseconds since 1970. The release before has written to the same journal since.
# blank.sh comes before this script.
unit=$1 lines=$2 failed=${3-}
# Identifiers of systemd's messages: catalog/systemd.catalog.
starting=MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5
started=MESSAGE_ID=39f53479d3a045ac8e11786248231fbf
stopped=MESSAGE_ID=9d1aaa27d60140bd96365438aad20286
reloading=MESSAGE_ID=d34d037fff1847e6ae669a370e694725

log() { journalctl --no-pager --quiet --all "$@" 2>/dev/null; }

# first TIME MATCH…: the time of the first such entry from TIME on.
first() {
  time=$1
  shift
  log --output=export --since "@${time}us" "$@" | sed -n '/^__REALTIME_TIMESTAMP=/{s/.*=//p;q;}'
}

journalctl --sync 2>/dev/null
since=$(first 1 INVOCATION_ID="$(systemctl show --property=InvocationID --value imagegen-deploy.service)")
since=${since:-1}
stop=$(first "$since" UNIT="$unit" $stopped) start=$(first "$since" UNIT="$unit" $starting $started $reloading)
if [ -z "$start" ]; then
  # The switch has neither restarted nor reloaded it, so its earlier lines count too.
  since=1
elif [ -n "$stop" ] && [ "$stop" -lt "$start" ]; then
  since=$((stop + 1))
fi
log --output=cat --unit "$unit" --since "@${since}us" ${failed:+--until "@${failed}us"} --reverse | head -n "$lines" | tac | blank 2>&1
