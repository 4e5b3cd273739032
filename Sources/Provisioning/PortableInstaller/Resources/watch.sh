#!/bin/sh
# imagegen-watch: prints why the machine restarts now, or exits with 1. Written by imagegen.
# Only what needs a login counts as a sign of the operator: strangers connect to port 22 all day.
run=${IMAGEGEN_RUN:-/run/imagegen}
now=$(cut -d . -f 1 "${IMAGEGEN_UPTIME:-/proc/uptime}")
for terminal in "${IMAGEGEN_DEVICES:-/dev}"/pts/[0-9]*; do
  if [ -e "$terminal" ]; then echo "$now" > "$run/since"; exit 1; fi
done
if [ "$(imagegen-fact source)" = medium ]; then
  # After a failure the medium would only start again.
  [ -e "$run/finished" ] && echo installed
  exit
fi
arrived=$(stat -c '%n %s' "${IMAGEGEN_INCOMING:-/install/incoming}"/* 2> /dev/null)
if rm "$run/heard" 2> /dev/null || [ "$arrived" != "$(cat "$run/arrived" 2> /dev/null)" ]; then echo "$now" > "$run/since"; fi
echo "$arrived" > "$run/arrived"
quiet=$((now - $(cat "$run/since" 2> /dev/null || echo 0)))
if [ -e "$run/finished" ]; then
  [ -e "$run/released" ] || [ "$quiet" -ge 120 ] || exit 1
  echo installed
elif [ -e "$run/claimed" ]; then
  # There is no system to go back to.
  exit 1
elif [ -e "$run/released" ]; then
  echo "the installation was given up"
else
  [ "$quiet" -ge 900 ] && echo "nobody has connected for 15 minutes"
fi
