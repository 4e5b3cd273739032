# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions stop the units of STOP, and start them again.

# Prints a unit's full name, and the units that are a part of it.
parts_of() { property "$1" Id,ConsistsOf,BoundBy; }

# Prints these units, and all that systemd stops with them.
units_stopped_with() {
  local unit related pending=("$@")
  local -A seen=()
  while ((${#pending[@]})); do
    unit=${pending[-1]} && unset 'pending[-1]'
    [[ -z ${seen[$unit]-} ]] || continue
    seen[$unit]=yes
    echo "$unit"
    related=$(property "$unit" Id,ConsistsOf,BoundBy,RequiredBy,RequisiteOf,PropagatesStopTo)
    for unit in $related; do pending+=("$unit"); done
  done
}

# Restarts the units of STOP behind a unit that is still starting for as long as this script lives. So systemd lets every
# request to start them wait, and starts them by itself if this script is killed. Nothing of that outlasts a reboot.
stop_units() {
  local name unit parts
  for name in $STOP; do
    [[ $(property "$name" LoadState) != not-found ]] || { echo "this node has no $name to stop" >&2 && continue; }
    parts=$(parts_of "$name")
    for unit in $parts; do
      held+=("$unit")
      is_stopped "$unit" || stopped+=("$unit")
    done
  done
  ((${#held[@]})) || return 0
  systemd-run --quiet --collect --no-block --unit=$hold --description='Backup of stopped units' --service-type=oneshot \
    --property=DefaultDependencies=no --property=SuccessExitStatus=TERM --property="Before=${held[*]}" tail --pid=$$ -f /dev/null
  ((${#stopped[@]})) || return 0
  systemctl restart --no-block "${stopped[@]}"
  for unit in "${stopped[@]}"; do
    until is_stopped "$unit"; do
      [[ -n $(property "$unit" Job) ]] || is_stopped "$unit" || fail "$unit does not stop; see its logs"
      sleep 0.2
    done
    [[ $(property "$unit" KillMode) != process ]] || echo "$unit has stopped, but what it has started keeps running" >&2
  done
}

is_stopped() { [[ $(property "$1" ActiveState) =~ ^(inactive|failed)$ ]]; }

start_again() {
  local waiting=("${stopped[@]}")
  [[ -z $watcher ]] || { kill "$watcher" && wait "$watcher"; } 2>/dev/null || true
  watcher=''
  ((${#held[@]})) || return 0
  held=() stopped=()
  is_stopped $hold || systemctl stop $hold
  ((${#waiting[@]} == 0)) || systemctl start "${waiting[@]}"
}
