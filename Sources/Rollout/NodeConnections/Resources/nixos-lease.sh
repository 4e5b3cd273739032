#!/bin/sh
# The lease of a node that may have no imagegen-install. File and lock are those of `imagegen-install hold`, so each respects
# the other: `RUN SINCE END`, with seconds since 1970 and milliseconds since the boot.
lease=/run/imagegen/lease

is_held() {
  [ -e $lease ] && read -r holder since end <$lease && [ "$end" -gt "$(uptime_seconds)000" ] 2>/dev/null || return
  left=$((end / 1000 - $(uptime_seconds))) date=$(date -u -d "@$since" +%FT%TZ)
}

describe_lease() { ! is_held || printf 'nixos.lease %s %s %s\n' "$holder" "$date" "$left"; }

# hold RUN BUSY-STATUS [SECONDS]: takes or renews it; without a time, gives it back.
hold() {
  (umask 022 && mkdir -p ${lease%/*}) && umask 077 && exec 8>>$lease && flock 8 || return
  if ! is_held; then
    since=$(date +%s)
  elif [ "$holder" != "$1" ]; then
    printf '%s\n' "$holder holds this node since $date, for another $left s" >&2
    return "$2"
  fi
  { [ $# = 2 ] || printf '%s %s %s000\n' "$1" "$since" $(($(uptime_seconds) + $3)); } >$lease
}
