#!/bin/bash
# backup.sh save [--anew] | restore [DIRECTORY]… | restic ARGUMENT…
# A snapshot has each directory under its usual name, /postgresql/CLUSTER.sql, and a list of both in /contents.
# It has the tag `complete`, or `partial` if the files of a database in it may be inconsistent, or are missing.
# A partial snapshot also has the tag `consistent` if everything that its /contents lists can be restored.
# It has `outside-links` as well if it lacks only the data behind links, which /contents lists as `link PATH`.
# After a one-way task, /contents also lists /imagegen-history, which tells a rollout which programs the data has outdated.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
shopt -s inherit_errexit
: "${NODE:?}" "${DIRECTORIES?}" "${KEEP:?}" "${SKIP=}" "${STOP=}" "${SNAPSHOT=}" "${WAIT=}"
[[ -n ${IMAGEGEN_CLUSTER-} ]] || IMAGEGEN_CLUSTER={}
view=/run/restic-backup work=/var/cache/restic-backup known=/var/lib/restic-backup/known
restored_history=/var/lib/imagegen/restored-history
hold=restic-backup-hold-$$.service vanished=': no such (file or directory|process)$'
export RESTIC_CACHE_DIR=$work/cache RESTIC_REPOSITORY=${RESTIC_REPOSITORY%$'\n'}

fail() { echo "$*" >&2 && exit 1; }
is_skipped() { [[ " $SKIP " == *" $1 "* ]]; }
pattern() { printf %s "$1" | sed 's/[][*?\\]/\\&/g'; }
snapshots() { restic snapshots --no-lock --json --host "$NODE" "${@/#/--tag=}" | jq -r '.[]?.id'; }
property() { systemctl show --value --property="$2" -- "$1"; }
# A directory that was made again has another time of birth.
identity() { echo "$(stat -L -c %.9W "$2") $1"; }

# Whether the last errors were all about files or processes that no longer exist.
have_only_vanished() {
  grep -qiE "$vanished" "$work/errors" &&
    ! grep -qviE -e "$vanished" -e '^(Warning: at least one source file could not be read)?$' "$work/errors"
}

# Runs a command whose files may be deleted at any moment.
unless_vanished() {
  LC_ALL=C "$@" 2>"$work/errors" || have_only_vanished || { cat "$work/errors" >&2 && return 1; }
}

# Runs restic. Returns 2 if the repository is locked, and then logs who holds the lock.
try_restic() {
  local holder
  restic --quiet "$@" 2>"$work/errors" && { cat "$work/errors" >&2; return 0; }
  # With status 3, restic has made a snapshot without the files that it could not read.
  if (($? == 3)) && have_only_vanished; then return 0; fi
  holder=$(grep -om 1 'repository is already locked.*' "$work/errors") || { cat "$work/errors" >&2; return 1; }
  [[ $holder == "${logged_holder-}" ]] || echo "waiting, because the $holder" >&2
  logged_holder=$holder
  return 2
}

# Runs restic once no other node has locked the repository. No unit of STOP may be stopped meanwhile.
patiently() {
  until try_restic "$@"; do
    (($? == 2)) && restic --quiet unlock && sleep $((RANDOM % 30 + 1)) || return 1
  done
}

# Waits until the units of STOP can stop: in this node's turn, and while nobody has locked the repository exclusively.
wait_until_units_may_stop() {
  local status
  [[ -n $STOP ]] || { groups=() && return; }
  while :; do
    wait_for_turn
    status=0
    # This command takes the same kind of lock as a backup.
    try_restic snapshots --latest 1 --host "$NODE" >/dev/null || status=$?
    ((status == 2)) || return "$status"
    patiently snapshots --latest 1 --host "$NODE" >/dev/null
  done
}

# Mounts these directories in $view, for this process alone. restic would save a link in place of its directory.
begin() {
  install -d -m 700 $view $work "${known%/*}"
  exec 9>>$known && flock 9
  mount -t tmpfs -o mode=755 none $view
  directories=()
  for directory; do
    ! is_skipped "$directory" || continue
    [[ -d $directory ]] || fail "$directory is not a directory; start its service, or name it in SKIP"
    mount --rbind --mkdir "$directory" "$view$directory"
    directories+=("$directory")
  done
  cd $view
}

comes_from_peers() { [[ $(cluster_fact --arg name "$1" 'any(.fromPeers[]?; . == $name)') == true ]]; }

# omit DIRECTORY: hides it from restic, and takes it out of the list of contents, with the directories in and around it.
omit() {
  local state name
  [[ -d $view$1 ]] && grep -qxF -e "full $1" -e "empty $1" contents || return 0
  mount -t tmpfs none "$view$1"
  while read -r state name; do
    [[ $name/ == "$1"/* || $1 == "$name"/* ]] || echo "$state $name"
  done <contents >"$work/copies/contents"
  cat "$work/copies/contents" >contents
  omitted+=("$1")
}

# note NAME DIRECTORY CONTENT: refuses what has lost its data since the last backup, so that this one stays the latest.
# A member of a formed cluster is exempt, because its replacement starts empty and gets the data from its peers.
note() {
  if grep -qxF "full $1" <<<"$before" && ! comes_from_peers "$1" &&
    { [[ -z $3 ]] || ! grep -qxF "$(identity "$1" "$2")" $known; }; then
    fail "$1 is empty, or is not the data of the last backup; restore it, or run this task once with \`-- --anew\`"
  fi
  if [[ -n $3 ]]; then echo "full $1"; else echo "empty $1"; fi >>contents
  identity "$1" "$2" >>"$work/copies/known"
}

# Saves the node's history after that of its restored data, and the holds of a one-way task whose release has failed.
note_history() {
  local file
  for file in $restored_history /var/lib/imagegen/history; do
    [[ ! -e $file ]] || { sed '/^X-OneWay=/d' "$file" && echo; }
  done | tail -n 900 >imagegen-history
  for file in /etc/systemd/system.control/*.d/imagegen-one-way.conf; do
    [[ ! -e $file ]] || sed -n '/^X-OneWay=/p' "$file" >>imagegen-history
  done
  grep -q -e '"oneWayTasks"' -e ^X-OneWay= imagegen-history || { rm imagegen-history && return; }
  echo 'history of releases' >>contents
}

restore_history() {
  grep -qxF 'history of releases' <<<"$saved" || { rm -f $restored_history && return; }
  restic dump --no-lock "$SNAPSHOT" /imagegen-history >$restored_history.new
  sync $restored_history.new
  mv $restored_history.new $restored_history
}

source backup-postgresql.sh
source backup-files.sh
source backup-uninspected.sh
source backup-links.sh
source backup-units.sh
source backup-majority.sh

forget_unfinished() {
  unfinished=$(snapshots unfinished)
  for id in $unfinished; do patiently forget "$id"; done
}

# Complete snapshots compete only with each other. A partial one also gives way to them, so that it does not stay for ever.
forget_old_snapshots() {
  local policy expired
  read -r -a policy <<<"$KEEP"
  if [[ -n $(snapshots partial) ]]; then
    expired=$(patiently forget --dry-run --json --host "$NODE" --tag complete --tag partial --group-by host "${policy[@]}" |
      jq -r '.[].remove[]? | select(.tags | index("partial")).id')
    # shellcheck disable=SC2086  # This is a list of IDs.
    [[ -z $expired ]] || patiently forget --prune $expired >/dev/null
  fi
  [[ $1 != complete ]] || patiently forget --host "$NODE" --tag complete --group-by host --prune "${policy[@]}" >/dev/null
}

# Makes an unfinished snapshot, and notes its $problems. It leaves the units of STOP stopped.
# If it has to be repeated, because of a lock or of a voter that has failed, it leaves the file `interrupted`.
read_files() {
  local -A writers=() units=() checksums=() suspects=() earlier_checksums=()
  local status=0
  problems=()
  rm -f $work/copies/interrupted
  # restic makes a snapshot even if it could not read all files, so only its success earns the tag that a restore asks for.
  forget_unfinished
  wait_until_units_may_stop
  stop_units
  ((${#groups[@]} == 0)) || { watch_majority 9<&- & watcher=$!; }
  prepare_files
  try_restic backup --host "$NODE" --tag unfinished "${excluded[@]}" . || status=$?
  if ((status)); then
    start_again || fail "a unit of STOP has not started again; see its logs"
    ((status == 2)) || { forget_unfinished && exit 1; }
    patiently snapshots --latest 1 --host "$NODE" >/dev/null
    touch $work/copies/interrupted
    return
  fi
  find_overwritten_files
  for unit in "${held[@]}"; do
    is_stopped "$unit" || problems[$unit]="$unit was started by force during the backup; run the backup again"
  done
}

save() {
  [[ -z $* || $* == --anew ]] || fail "the only argument of save is --anew"
  [[ $WAIT =~ ^(0|[1-9][0-9]{0,8})?$ ]] || fail "WAIT is $WAIT; set it to a number of seconds in the backup's environment"
  mapfile -t all < <(printf %s "$DIRECTORIES")
  begin "${all[@]}"
  last=$(snapshots complete outside-links | tail -n 1) || fail "cannot read the repository; for a new one, run the task \`restic -- init\`"
  before='' excluded=() held=() stopped=() watcher='' unaskable=() omitted=() omissions=() unsaved_links=()
  deadline=$((SECONDS + ${WAIT:-$(cluster_fact '.wait // 0')}))
  local -A journals=() uninspected=() problems=()
  [[ -z $last || $* == --anew ]] || before=$(restic dump --no-lock "$last" /contents)
  trap 'rm -rf $work/copies; start_again' EXIT
  rm -rf $work/copies && mkdir $work/copies
  for directory in "${directories[@]}"; do
    content=$(unless_vanished find "$directory/" -type f -print -quit)
    [[ -n $content ]] || content=$(find_link_to_data "$directory")
    note "$directory" "$directory" "$content"
  done
  each_cluster save_cluster
  [[ -e contents ]] || fail "$NODE has nothing to save; give a service \`state\`, or take the backup off this node"
  find_unsaved_links
  note_history
  read_files
  while [[ -e $work/copies/interrupted ]]; do
    start_again || fail "a unit of STOP has not started again; see its logs"
    read_files
  done
  # The snapshot is worth most when a database does not come back.
  local has_started=yes
  start_again || has_started=no
  ((${#omissions[@]} == 0)) || printf '%s\n' "${omissions[@]}" >&2
  if ((${#problems[@]})); then
    keep_inconsistent_snapshot
  elif ((${#omitted[@]})); then
    keep_incomplete_snapshot
  elif ((${#unsaved_links[@]})); then
    keep_snapshot_with_links
  else
    keep_complete_snapshot
  fi
  [[ $has_started == yes ]] || fail "a unit of STOP has not started again; see its logs"
}

keep_complete_snapshot() {
  cat $work/copies/known >$known
  sync $known
  patiently tag --host "$NODE" --tag unfinished --set complete
  new=$(snapshots complete | tail -n 1)
  [[ $new == "$(snapshots complete outside-links | tail -n 1)" && $new != "$last" ]] || fail "the new snapshot is not the latest complete one; check the repository and this node's clock"
  forget_old_snapshots complete
  echo "saved snapshot ${new::8}"
}

# keep_partial_snapshot TAGS
keep_partial_snapshot() {
  patiently tag --host "$NODE" --tag unfinished --set "$1"
  new=$(snapshots partial | tail -n 1)
  forget_old_snapshots partial
}

keep_inconsistent_snapshot() {
  printf '%s\n' "${problems[@]}" | sort >&2
  keep_partial_snapshot partial
  fail "snapshot ${new::8} is only partial: it has the other data, but a restore does not take it by itself"
}

keep_incomplete_snapshot() {
  keep_partial_snapshot partial,consistent
  fail "snapshot ${new::8} is only partial: it has the other data, but lacks ${omitted[*]}"
}

# The snapshot has every directory, so the next run compares its directories with this one.
keep_snapshot_with_links() {
  cat $work/copies/known >$known
  sync $known
  keep_partial_snapshot partial,consistent,outside-links
  fail "snapshot ${new::8} is only partial: it can be restored, but lacks the data behind ${unsaved_links[*]}"
}

is_saved() { grep -qxF -e "full $1" -e "empty $1" <<<"$saved"; }

require_saved() {
  is_saved "$1" || fail "snapshot ${SNAPSHOT::8} lacks $1; to leave it empty, name it in SKIP"
}

# Prints the latest snapshot that is complete, or that lacks only directories which are not being restored.
find_usable_snapshot() {
  local candidates complete id directory saved
  complete=$(snapshots complete | tail -n 1)
  candidates=$(snapshots complete consistent | tac)
  for id in $candidates; do
    [[ $id != "$complete" ]] || break
    saved=$(restic dump --no-lock "$id" /contents)
    for directory in "${directories[@]}"; do is_saved "$directory" || continue 2; done
    echo "$id"
    return
  done
  echo "$complete"
}

choose_snapshot() {
  local newest risk='a database in it may be damaged or missing'
  newest=$(snapshots complete partial | tail -n 1)
  [[ -n $newest ]] || fail "the repository has no backup of $NODE; on its first day, deploy with --start-empty"
  SNAPSHOT=$(find_usable_snapshot)
  [[ -n $SNAPSHOT ]] ||
    fail "$NODE has only partial snapshots; to restore the latest although $risk, set \`SNAPSHOT: ${newest::8}\` in the backup's environment"
  [[ $newest == "$SNAPSHOT" ]] ||
    echo "warning: the partial snapshot ${newest::8} is newer than ${SNAPSHOT::8}, but $risk; the task \`restic\` can fetch its other files"
}

restore() {
  SKIP+=" $(cluster_fact '.fromPeers // [] | join(" ")')"
  begin "$@"
  [[ -n $SNAPSHOT ]] || choose_snapshot
  saved=$(restic dump --no-lock "$SNAPSHOT" /contents)
  for directory in "${directories[@]}"; do
    require_saved "$directory"
    owner=$(stat -L -c %u:%g "$directory")
    restic restore --quiet --no-lock "$SNAPSHOT" --target $view --include "$(pattern "$directory")" >/dev/null
    # A package's account may have another number on this host. The installer then gives it the files.
    [[ $owner == 0:0 ]] || chown "$owner" "$directory"
    identity "$directory" "$directory" >>$known
    sync -f $known "$directory"
  done
  each_cluster restore_cluster
  restore_history
  sed -n 's/^link /warning: the snapshot lacks the data behind the link /p' <<<"$saved"
  restic snapshots --no-lock --json "$SNAPSHOT" | jq -r '.[] | "restored snapshot \(.short_id) of \(.time) (\(.tags // [] | join(" ")))"'
}

case $RESTIC_REPOSITORY in
  # What `imagegen lab` has in place of your address.
  lab-dummy-*) RESTIC_REPOSITORY=/var/backups/restic ;;
  /* | *:*) ;;
  *) fail "the secret backup-repository is not an address of restic, such as sftp:USER@HOST:/PATH" ;;
esac
"$@"
