#!/bin/sh
# try-twin: runs a twin of a service from the staged release until it is known whether that works, and leaves nothing of it.
# Standard input: a tar archive with `units` and `files`. Standard error: `waiting REASON`, five times a second.
# Standard output: empty lines, the verdict, and then what the twin has logged. blank.sh comes before this script.
# Lists have an item on each line: probes are operands of `imagegen-install probe`, and ports are `tcp 61000`.
: "${release:?}" "${keeper:?}" "${home:?}" "${twin:?}" "${original:?}" "${seconds:?}" "${steady:?}" "${failed:?}"
: "${ports?}" "${connections?}" "${inputs?}" "${probes?}" "${broken?}" "${has_state?}"
units=/run/systemd/system table='inet imagegen-twin'
set -f
IFS='
'

property() { systemctl show --value --property="$2" -- "$1"; }
now() { IFS=. read -r time _ </proc/uptime && echo "$time"; }
refuse() { echo "$1"; exit "$failed"; }

fail() {
  echo "$1"
  journalctl --sync
  journalctl --no-pager --quiet --all --output=cat --unit "$twin" --since "@$began" --lines 300 | blank 2>&1
  exit "$failed"
}

# The keeper outlives this script by a moment, however that ends, and a power cut leaves nothing of /run.
keep() {
  [ "$(property "$keeper" LoadState)" = not-found ] || systemctl stop "$keeper" || return
  systemd-run --quiet --collect --unit="$keeper" --service-type=exec --description='imagegen: keeper of a twin' \
    --property="RuntimeDirectory=${home#/run/}" --property=RuntimeDirectoryMode=0700 --property=TimeoutStopSec=infinity \
    --property="ExecStopPost=-/bin/sh $home/end" "$(command -v tail)" --pid=$$ --sleep-interval=0.2 -f /dev/null || return
  # A later run may have a keeper of its own by then.
  own=$(property "$keeper" InvocationID) || return
  trap '[ "$(property "$keeper" InvocationID)" != "$own" ] || systemctl stop "$keeper" >/dev/null 2>&1' EXIT
  trap 'exit 1' HUP PIPE TERM
  tar -C "$home" --no-same-owner -xf - || return
  cat >"$home/end" <<END
cd $home/units || exit
for unit in *; do [ ! -e "$units/\$unit" ] || systemctl stop "\$unit"; done
for unit in *; do rm -f "$units/\$unit"; systemctl reset-failed "\$unit" 2>/dev/null; done
[ ! -e $home/closed ] || nft delete table $table
for view in $home/layers/*/view; do ! mountpoint -q "\$view" || umount --lazy "\$view"; done
END
}

close_ports() {
  [ -n "$ports" ] || return 0
  for connection in $connections; do
    ! imagegen-install probe "$connection" >/dev/null || refuse "another program listens on a port that it needs: $(printf %s "$ports" | paste -s -d ,)"
  done
  : >"$home/closed" && {
    printf 'table %s\ndelete table %s\ntable %s {\nchain input {\ntype filter hook input priority filter - 1\n' "$table" "$table" "$table"
    for port in $ports; do printf 'iifname != "lo" %s dport %s drop\n' "${port% *}" "${port#* }"; done
    printf '}\n}\n'
  } | nft -f -
}

# The layers get no upper directory here, so nothing can be written or deleted through them.
show_release() {
  unshare --mount --propagation slave imagegen-install view "$release" --layers "$home" || return
  layers=$(find "$home/layers" -mindepth 1 -maxdepth 1 -type d) || return
  for layer in $layers; do
    mkdir "$layer/view" && mount -t overlay -o "ro,lowerdir=$layer/upper:$layer/folder" none "$layer/view" || return
    printf 'BindReadOnlyPaths=%s:"%s"\n' "$layer/view" "$(readlink "$layer/folder" | sed 's/["\\]/\\&/g; s/%/%%/g')" >>"$home/units/$twin"
  done
  # systemd says what it makes of a file that is missing.
  # shellcheck disable=SC2016,SC2086
  mkdir "$home/inputs" && in_view sh -c 'for file; do [ ! -e "$file" ] || cp -RL --parents "$file" "$0" || exit; done' "$home/inputs" $inputs
}

in_view() {
  # shellcheck disable=SC2016
  unshare --mount --propagation slave sh -c \
    'for view in "$0"/*/view; do mount --bind "$view" "${view%/*}/folder" || exit 125; done; exec "$@"' "$home/layers" "$@"
}

# Prints why the twin is not ready, and fails. Status 1 is its own answer.
ask() {
  # shellcheck disable=SC2086
  [ -z "$probes" ] || in_view imagegen-install probe $probes
}

keep && close_ports && show_release || exit
find "$home/units" -type f -exec install -m 644 -t $units {} + && systemctl daemon-reload || exit
# systemd would give the state to the twin's user, and take it from the service.
if [ -n "$has_state" ] && [ "$(systemctl show --property=User,DynamicUser "$twin")" != "$(systemctl show --property=User,DynamicUser "$original")" ]; then
  refuse 'the release changes the user of the service, and only one of the two can own its state'
fi
began=$(date +%s.%6N) start=$(now) since='' invocation=''
systemctl start --no-block "$twin" || exit
while :; do
  state='' job='' current=''
  for line in $(systemctl show --property=ActiveState,Job,InvocationID "$twin"); do
    case $line in
      ActiveState=*) state=${line#*=} ;;
      Job=*) job=${line#*=} ;;
      InvocationID=*) current=${line#*=} ;;
    esac
  done
  # A connection to its socket starts it again.
  [ "${invocation:=$current}" = "$current" ] || fail 'it has ended'
  case $state:$job in
    active:*) reason=$(ask) ;;
    activating:* | *:?*) reason='it is starting' && false ;;
    *) fail 'it has ended' ;;
  esac
  case $? in
    0) [ $(($(now) - ${since:=$(now)})) -le "$steady" ] || exit 0 ;;
    1)
      since=''
      [ $(($(now) - start)) -lt "$seconds" ] || fail "it is not ready after $seconds s: $reason"
      # A program that is still starting does not answer, or says 503.
      if [ -n "$broken" ] && [ $(($(now) - start)) -ge 10 ] && in_view imagegen-install probe "$broken" >/dev/null; then
        # The last reason may be from before its first answer.
        reason=$(ask) || fail "it runs, but is not ready: $reason"
      fi
      ;;
    *) exit 1 ;;
  esac
  printf 'waiting %s\n' "$reason" >&2
  # This fails once the operator has gone: ssh tells that only of standard output.
  echo || exit
  sleep 0.2
done
