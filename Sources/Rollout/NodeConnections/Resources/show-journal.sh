#!/bin/sh
# show-journal follow|once LINES SINCE [UNIT]…: prints the entries of units, or all, as lines of JSON. An empty line ends those
# that were there at the start. LINES and SINCE may be empty.
mode=$1 lines=$2 since=$3
shift 3
for unit; do
  set -- "$@" "--unit=$unit"
  shift
done

log() {
  TZ=UTC journalctl --no-pager --quiet --all --output=json \
    --output-fields=MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_COMM,_PID,UNIT,_SYSTEMD_UNIT "$@"
}

now=$(($(date +%s%N) / 1000))
# Without an end, so that entries count which were written before the clock was set back.
until=
[ "$mode" = once ] || until=--until=@${now}us
if [ -z "$lines" ]; then
  log ${since:+"--since=$since"} ${until:+"$until"} "$@" || exit
else
  # Forwards, versions of journalctl disagree on whether these are the first or the last lines since that time.
  entries=$(log --reverse --lines="$lines" ${since:+"--since=$since"} ${until:+"$until"} "$@") || exit
  [ -z "$entries" ] || printf '%s\n' "$entries" | tac
fi
echo
[ "$mode" = once ] || log --follow --lines=all --since="@$((now + 1))us" "$@"
