#!/bin/sh
# imagegen-tell WHAT QUERY: tells the server that gave the boot files; its log is where reports are read.
# Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
server=$(cat "$run/server" 2> /dev/null)
url="http://$server/report/$(imagegen-fact node || echo unknown)/$1?$2"
# NixOS's installer has curl only.
if command -v wget > /dev/null; then get='wget -q -O'; else get='curl -f -s -S -o'; fi
tries=0
while [ "$tries" -lt 5 ]; do
  # An answer without content is one all the same; a server of files alone says 404 and logs it. Not -T: with it wget
  # of Debian 12's busybox crashes.
  timeout 10 $get /dev/null "$url" > "$run/told" 2>&1 && exit 0
  grep -q ' 404\| 204 ' "$run/told" && exit 0
  tries=$((tries + 1))
  sleep 2
done
: > "$run/untold"
imagegen-say "IMAGEGEN-UNTOLD $1: $server: $(tr '\n' ' ' < "$run/told")"
exit 1
