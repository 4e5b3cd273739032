#!/bin/sh
# nixos-system FUNCTION [ARGUMENT]…: what a NixOS node does in a rollout. The script travels with each command, so it works on
# any system that the node runs, also on one that is being left.
#
# A new system is activated with `test` and becomes the boot default only when it is confirmed. Until then a reboot returns to
# the previous one, so the state can be in /run.
state=/run/imagegen-system
profile=/nix/var/nix/profiles/system
# `SYSTEM [VERSION SEQUENCE]` for the confirmed system and those before it, the latest first. Each has a garbage collector root.
systems=/var/lib/imagegen/systems roots=/nix/var/nix/gcroots/imagegen-kept
# The highest sequence that was ever confirmed.
floor=/var/lib/imagegen/floor

# say LEVEL STATE UNIT ANSWER: a line in the form of the installer's log.
say() {
  set -- "$1" "$2" "$(json_text "$3")" "$(json_text "$4")"
  printf '{"level":"%s","message":"%s","subject":"%s","answer":"%s"}\n' "$1" "$2 $3 ($4)" "$3" "$4" >&2
}
json_text() { printf %s "$1" | tr -c ' -~' '?' | sed 's/["\\]/\\&/g'; }

# ready SERVICE:UNIT: prints why it is not. Status 3: the running system has no health check for the service.
ready() {
  activity=$(systemctl is-active "${1#*:}") || { echo "the unit is $activity"; return 1; }
  answer=$(imagegen-install health "${1%%:*}" --timeout 0 2>&1)
  case $? in 0 | 3 | 127) ;; *) printf '%s\n' "${answer#"${1%%:*}": }" | head -n 1; return 1 ;; esac
}

# known SERVICE:UNIT: whether the running system has the unit.
known() { [ "$(systemctl show --property=LoadState --value "${1#*:}")" != not-found ]; }

uptime_seconds() { cut -d . -f 1 /proc/uptime; }

# Before the first confirmation, the generations up to the default one stand in for the list.
kept_systems() {
  cat $systems 2>/dev/null || printf '%s\n' "$profile"-*-link | sort -rV |
    sed -n "/$(basename "$(readlink $profile)")\$/,\$p" | head -n 4 | xargs -r readlink -f
}

describe() {
  echo "nixos.floor $(cat $floor 2>/dev/null)"
  kept_systems | while read -r system label; do [ ! -e "$system" ] || echo "nixos.kept $system $label"; done
  echo "nixos $(readlink -f /run/current-system)"
  echo "nixos.default $(readlink -f $profile)"
  [ ! -e $state/previous ] || echo "nixos.unconfirmed $(($(cat $state/deadline) - $(uptime_seconds)))"
  for part in kernel initrd kernel-modules; do
    [ "$(readlink -f /run/booted-system/$part)" = "$(readlink -f /run/current-system/$part)" ] || echo "reboot $part"
  done
  for unit; do
    if known "$unit"; then ready "$unit" >/dev/null; echo "unit.${unit#*:} $?"; fi &
  done
  wait
}

# steady LIMIT SECONDS SERVICE:UNIT…: waits up to LIMIT seconds until all are ready for SECONDS without a break.
steady() {
  end=$(($(uptime_seconds) + $1)) seconds=$2 since='' breaks=0 told=''
  shift 2
  while :; do
    failed=
    for unit; do
      if known "$unit" && ! reason=$(ready "$unit"); then failed=${unit#*:} && break; fi
    done
    now=$(uptime_seconds)
    if [ -z "$failed" ]; then
      [ $((now - ${since:=$now})) -lt "$seconds" ] || return 0
    else
      [ -z "$since" ] || breaks=$((breaks + 1))
      since=
      [ $breaks -lt 3 ] || { say ERROR 'not steady:' "$failed" "$reason"; return 1; }
      [ "$now" -lt $end ] || { say ERROR 'not ready:' "$failed" "$reason"; return 1; }
      [ "$told" = "$failed $reason" ] || say INFO 'waiting for' "$failed" "$reason"
      told="$failed $reason"
    fi
    sleep 1
  done
}

lock() { (umask 077 && mkdir -p $state) && exec 9>$state/lock && flock 9; }

# place DIRECTORY [BACKUP]: puts its files at their paths. A file that is replaced keeps its owner.
place() {
  (cd "$1" && find . -type f) | while IFS= read -r path; do
    path=${path#.}
    ! cmp -s "$1$path" "$path" || continue
    (umask 022 && mkdir -p "${path%/*}/") && cp -p "$1$path" "$path.imagegen-new" || exit
    if [ -e "$path" ]; then
      chown --reference="$path" "$path.imagegen-new" || exit
      [ -z "${2-}" ] || { mkdir -p "$2${path%/*}" && cp -p "$path" "$2$path"; } || exit
    fi
    sync "$path.imagegen-new" && mv -f "$path.imagegen-new" "$path" || exit
  done
}

# activate SYSTEM. Status 4 says that some unit failed: whether that matters is for the health check to decide.
activate() {
  timeout "$(cat $state/limit 2>/dev/null || echo 900)" "$1/bin/switch-to-configuration" test 9>&-
  case $? in 0 | 4) ;; *) return 1 ;; esac
  xargs -r -d '\n' systemctl try-restart --no-block <$state/readers 9>&-
}

undo() {
  [ -e $state/previous ] || return 0
  place $state/backup
  activate "$(cat $state/previous)" || { echo 'the previous system cannot be activated' >&2; return 1; }
  rm -rf $state/previous $state/backup
}

# switch SYSTEM SECONDS LIMIT SECRETS UNIT…: an activation may take LIMIT seconds, and the units read a secret that
# changes.
switch() {
  system=$1 seconds=$2 limit=$3 secrets=$4
  shift 4
  lock && echo "$limit" >$state/limit || return
  [ -e $state/previous ] || { rm -rf $state/backup $state/readers && mkdir $state/backup; } || return
  for unit; do printf '%s\n' "$unit"; done >>$state/readers
  echo $(($(uptime_seconds) + seconds)) >$state/deadline
  [ -e $state/previous ] || readlink -f /run/current-system >$state/previous
  cp "$0" $state/script.new && mv -f $state/script.new $state/script || return
  systemd-run --quiet --collect --description='Return to the previous system unless the active one is confirmed' \
    /bin/sh $state/script countdown 9>&- || { rm $state/previous; return 1; }
  if ! { place "$secrets" $state/backup && activate "$system"; }; then
    undo && echo 'the new system cannot be activated' >&2
    return 1
  fi
  echo $(($(uptime_seconds) + seconds)) >$state/deadline
}

countdown() {
  while lock && [ -e $state/previous ]; do
    [ "$(uptime_seconds)" -lt "$(cat $state/deadline)" ] || { undo; return; }
    flock -u 9
    sleep 1
  done
}

make_default() { nix-env -p $profile --set "$1" && "$1/bin/switch-to-configuration" boot; } 9>&-

replace() { cat >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1"; }

# remember EARLIER SYSTEM [VERSION SEQUENCE]: puts a system before the lines of the earlier ones, and raises the floor.
remember() (
  earlier=$1
  shift
  umask 022
  mkdir -p ${systems%/*} $roots || exit
  [ "${3-0}" -le "$(cat $floor 2>/dev/null || echo 0)" ] || echo "$3" | replace $floor || exit
  { echo "$*"; echo "$earlier" | grep -vxF -e "$*" -e "$1" -e '' | head -n 3; } | replace $systems || exit
  while read -r system _; do ln -sfn "$system" "$roots/${system##*/}" || exit; done <$systems
  for root in "$roots"/*; do grep -qF "${root##*/}" $systems || rm -f "$root"; done
)

# confirm SYSTEM STATUS [VERSION SEQUENCE]: keeps it, and makes it the system that the node boots. Ends with STATUS if another
# one runs.
confirm() {
  lock || return
  [ "$(readlink -f /run/current-system)" = "$1" ] || { echo 'the node has left the new system' >&2; return "$2"; }
  system=$1 default=$(readlink -f $profile) earlier=$(kept_systems)
  shift 2
  # An administrator may have switched by hand.
  case $earlier in *"$default"*) ;; *) earlier=$(echo "$default" && echo "$earlier") ;; esac
  # A full /boot shows only now.
  if ! { make_default "$system" && remember "$earlier" "$system" "$@"; }; then
    make_default "$default" >/dev/null 2>&1
    return 1
  fi
  rm -rf $state/previous $state/backup /nix/var/nix/gcroots/imagegen
}

revert() { lock && undo; }

# keep SYSTEM: protects it from the garbage collector until it is confirmed.
keep() {
  [ -x "$1/bin/switch-to-configuration" ] || { echo "$1 is not in the node's Nix store" >&2; return 1; }
  ln -sfn "$1" /nix/var/nix/gcroots/imagegen
}

"$@"
