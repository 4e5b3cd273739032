#!/bin/sh
# imagegen-tell [WHAT QUERY]: tells the server that gave the boot files; its log is where reports are read. The last report
# of each kind waits in `untold` until it has arrived, and every call repeats those. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
server=$(cat "$run/server" 2> /dev/null) || exit 1
# get PATH: prints the answer with its headers. NixOS's installer has curl only. Not -T: with it wget of Debian 12's busybox
# crashes.
if command -v wget > /dev/null; then client='wget -q -S -O -'; else client='curl -s -S -i'; fi
# shellcheck disable=SC2086  # several words
get() { timeout 10 $client "http://$server/$1" 2>&1; }
# send WHAT: sets `status`, and `problem` if it fails.
send() {
  problem=$(get "report/$(imagegen-fact node || echo unknown)/$1?$(cat "$run/untold/$1")")
  status=$(printf '%s\n' "$problem" | sed -n 's|^ *HTTP/[0-9.]* \([0-9]*\).*|\1|p' | tail -n 1)
  case $status in
    204) return ;;
    # A server of files alone says 404 and logs it. But so does the site's own PXE server, whose log imagegen does not read.
    2?? | 404)
      get 'current/http/boot.ipxe?order' | grep -q IMAGEGEN-DISPATCH && return
      problem="it does not serve imagegen's root; publish with --dhcp none --server ADDRESS"
      ;;
    ?*) problem="it answers with the status $status" ;;
  esac
  return 1
}
send_all() {
  # In the order in which they happen.
  for what in fit claimed installed stage left waiting; do
    [ -e "$run/untold/$what" ] || continue
    if send $what; then rm -f "$run/untold/$what"; elif [ -z "$status" ]; then break; fi
  done
}
[ $# != 0 ] || { send_all; exit 0; }
mkdir -p "$run/untold" && printf %s "$2" > "$run/untold/$$" && mv "$run/untold/$$" "$run/untold/$1" || exit
for _ in 1 2 3 4 5; do
  send_all
  [ -e "$run/untold/$1" ] || exit 0
  sleep 2
done
imagegen-say "IMAGEGEN-UNTOLD $1: $server: $(printf %s "${problem:-no answer}" | tr '\n' ' ')"
exit 1
