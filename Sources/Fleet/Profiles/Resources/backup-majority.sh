# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions keep STOP from taking a group's majority down. imagegen describes the node's groups in $IMAGEGEN_CLUSTER.
#
# Voters have no channel over which to agree. So each may begin to stop only in its own part of a cycle that the clock defines,
# and the pause before the next part lets the others see that it has stopped.
turn_seconds=20 opening_seconds=8 steady_seconds=15

cluster_fact() { jq -r "$@" <<<"$IMAGEGEN_CLUSTER"; }
group_fact() { cluster_fact --arg group "$1" ".groups[\$group] | $2"; }

is_own_turn() {
  local turn turns
  read -r turn turns <<<"$(cluster_fact '"\(.turn) \(.turns)"')"
  (((EPOCHSECONDS - turn * turn_seconds) % (turns * turn_seconds) < opening_seconds))
}

# Prints the groups whose voter stops with these units.
groups_stopped_with() {
  local units
  units=$(units_stopped_with "$@")
  # shellcheck disable=SC2086  # This is a list of units.
  cluster_fact '.groups // {} | to_entries[] | select(any(.value.units[]; IN($ARGS.positional[]))).key' --args $units
}

# listens 'HOST/PORT…': returns whether one of them accepts a connection.
listens() {
  local endpoint
  for endpoint in $1; do
    ! timeout 2 "$BASH" -c ': <"/dev/tcp/$0"' "$endpoint" 2>/dev/null || return 0
  done
  return 1
}

passes() { imagegen-install probe "$1" &>/dev/null </dev/null; }

# Returns whether the readiness check of a group works from outside. A server may answer it only for its own host.
can_check_readiness() {
  local probe status=0
  probe=$(group_fact "$1" '.localProbe // empty')
  [[ -n $probe ]] || return 1
  passes "$probe" || status=$?
  if ((status == 0)); then passes "$(group_fact "$1" .own.probe)"; else ((status == 1)); fi
}

# Returns whether this node's voter is healthy although nothing listens at its ports, so that silence says nothing about the others.
is_healthy_and_silent() {
  local status=0
  ! is_stopped "$(group_fact "$1" '.units[0]')" && ! listens "$(group_fact "$1" .own.endpoints)" || return 1
  imagegen-install health "$(group_fact "$1" .service)" --timeout 0 &>/dev/null || status=$?
  ((status != 1))
}

# describe_missing_voters GROUP ready|listening: prints nothing if the other voters are a majority.
describe_missing_voters() {
  local needed others node endpoints probe missing=''
  needed=$(group_fact "$1" .majority)
  others=$(group_fact "$1" '.others[] | "\(.node)\t\(.endpoints)\t\(.probe // "")"')
  while IFS=$'\t' read -r node endpoints probe; do
    if ! listens "$endpoints"; then
      missing+=", $node does not answer"
    elif [[ $2 == ready && -n $probe ]] && ! passes "$probe"; then
      missing+=", $node is not ready"
    elif ((--needed == 0)); then
      return
    fi
  done <<<"$others"
  echo "${missing#, }"
}

# spare_group GROUP REASON: takes the units that would stop its voter out of STOP, and their data out of the snapshot.
spare_group() {
  local name stopped remaining='' spared directory
  for name in $STOP; do
    stopped=$(groups_stopped_with "$name")
    [[ $stopped =~ (^|$'\n')$1($|$'\n') ]] || { remaining+=" $name" && continue; }
    # shellcheck disable=SC2046  # These are lists of units.
    spared=$(cluster_fact '.directories[$ARGS.positional[]][]?' --args $(parts_of "$name") $(group_fact "$1" '.units[]'))
    while read -r directory; do [[ -z $directory ]] || omit "$directory"; done <<<"$spared"
    omissions+=("$name was not stopped, because $1 would have lost its majority: $2; run the backup again when the voters are ready")
  done
  STOP=$remaining
}

# Fills $groups with those whose voter STOP would stop, and whose other voters can be asked.
find_groups() {
  local group names
  groups=()
  # shellcheck disable=SC2086  # This is a list of units.
  names=$(groups_stopped_with $STOP)
  for group in $names; do [[ " ${unaskable[*]} " == *" $group "* ]] || groups+=("$group"); done
}

# Waits until the units of STOP can stop without costing a group its majority. After $deadline, it leaves them running instead.
wait_for_turn() {
  local group check missing told='' last_good=$SECONDS last_bad=$SECONDS
  find_groups
  ((${#groups[@]} == 0)) || echo "waiting for this node's turn to stop its voter of ${groups[*]}"
  while ((${#groups[@]})); do
    for group in "${groups[@]}"; do
      if can_check_readiness "$group"; then check=ready; else check=listening; fi
      missing=$(describe_missing_voters "$group" $check)
      [[ -z $missing ]] || break
    done
    if [[ -z $missing ]]; then
      last_good=$SECONDS
      ((SECONDS - last_bad < steady_seconds)) || ! is_own_turn || return 0
    elif last_bad=$SECONDS && ((SECONDS - last_good < steady_seconds)); then
      :
    elif is_healthy_and_silent "$group"; then
      echo "warning: $group may lose its majority, because its voters do not listen at their ports and cannot be asked" >&2
      unaskable+=("$group")
      find_groups
    elif ((SECONDS >= deadline)); then
      spare_group "$group" "$missing"
      find_groups
    elif [[ $told != "$group $missing" ]]; then
      told="$group $missing"
      echo "$group cannot spare this voter: $missing; waiting up to $((deadline - SECONDS)) seconds"
    fi
    sleep 1
  done
}

# Runs in the background, and starts the stopped units at once if another voter fails meanwhile.
watch_majority() {
  local group missing
  while sleep 1 && kill -0 $$; do
    for group in "${groups[@]}"; do
      missing=$(describe_missing_voters "$group" listening)
      [[ -n $missing ]] || continue
      echo "$group needs this voter, so the backup begins again: $missing" | tee "$work/copies/interrupted" >&2
      systemctl stop "$hold"
      return
    done
  done
}
