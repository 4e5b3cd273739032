#!/bin/bash
# backup.sh save [--anew] | restore [DIRECTORY]… | restic ARGUMENT…
# A snapshot has each directory under its usual name, /postgresql/CLUSTER.sql, and a list of both in /contents.
# It has the tag `complete`, or `partial` if the files of a database in it may be inconsistent.
set -euo pipefail
shopt -s inherit_errexit
: "${NODE:?}" "${DIRECTORIES?}" "${KEEP:?}" "${SKIP=}" "${STOP=}" "${SNAPSHOT=}"
view=/run/restic-backup work=/var/cache/restic-backup known=/var/lib/restic-backup/known
hold=restic-backup-hold-$$.service
export RESTIC_CACHE_DIR=$work/cache RESTIC_REPOSITORY=${RESTIC_REPOSITORY%$'\n'}

fail() { echo "$*" >&2 && exit 1; }
is_skipped() { [[ " $SKIP " == *" $1 "* ]]; }
pattern() { printf %s "$1" | sed 's/[][*?\\]/\\&/g'; }
snapshots() { restic snapshots --no-lock --json --host "$NODE" "${@/#/--tag=}" | jq -r '.[]?.id'; }
property() { systemctl show --value --property="$2" -- "$1"; }
as_postgres() { runuser -u postgres -- "$@" 9<&-; }
# A directory that was made again has another time of birth.
identity() { echo "$(stat -L -c %.9W "$2") $1"; }

# Whether the last errors were all about files or processes that no longer exist.
have_only_vanished() {
  local vanished=': no such (file or directory|process)$'
  grep -qiE "$vanished" "$work/errors" &&
    ! grep -qviE -e "$vanished" -e '^(Warning: at least one source file could not be read)?$' "$work/errors"
}

# Runs a command whose files may be deleted at any moment.
unless_vanished() {
  LC_ALL=C "$@" 2>"$work/errors" || have_only_vanished || { cat "$work/errors" >&2 && return 1; }
}

# Runs restic once no other node has locked the repository.
patiently() {
  until restic --quiet "$@" 2>"$work/errors"; do
    # With status 3, restic has made a snapshot without the files that it could not read.
    if (($? == 3)) && have_only_vanished; then return 0; fi
    grep -q 'already locked' "$work/errors" || { cat "$work/errors" >&2 && return 1; }
    restic --quiet unlock && sleep $((RANDOM % 30 + 1)) || return
  done
  cat "$work/errors" >&2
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

# Calls a function for each of Debian's PostgreSQL clusters.
each_cluster() {
  command -v pg_lsclusters >/dev/null || return 0
  clusters=$(pg_lsclusters --json)
  names=$(jq -r 'map(.cluster) | unique[]' <<<"$clusters")
  for name in $names; do
    dump=/postgresql/$name.sql
    ! is_skipped "$dump" || continue
    jq -r --arg name "$name" 'map(select(.cluster == $name and .running == 1)) | select(length == 1)[] |
      "\(.version) \(.pgdata)"' <<<"$clusters" >"$work/cluster"
    read -r version data <"$work/cluster" ||
      fail "exactly one PostgreSQL cluster $name has to run; name its service in requires, or $dump in SKIP"
    # The role, database or table that initdb has not made, if there is one.
    content=$(as_postgres psql --cluster "$version/$name" -XAtc 'select oid from (select oid from pg_roles union
      select oid from pg_database union select oid from pg_class) objects where oid >= 16384 limit 1')
    "$1"
  done
}

# note NAME DIRECTORY CONTENT: refuses what has lost its data since the last backup, so that this one stays the latest.
note() {
  if grep -qxF "full $1" <<<"$before" && { [[ -z $3 ]] || ! grep -qxF "$(identity "$1" "$2")" $known; }; then
    fail "$1 is empty, or is not the data of the last backup; restore it, or run this task once with \`-- --anew\`"
  fi
  if [[ -n $3 ]]; then echo "full $1"; else echo "empty $1"; fi >>contents
  identity "$1" "$2" >>"$work/copies/known"
}

save_cluster() {
  note "$dump" "$data" "$content"
  [[ -d postgresql ]] || { mkdir -m 700 "$work/copies/sql" && mount --bind --mkdir "$work/copies/sql" postgresql; }
  as_postgres pg_dumpall --cluster "$version/$name" --no-tablespaces >".$dump"
}

# Fills $writers with a process for each DEVICE:INODE that is open as a database has it: to read and write, and not to append.
find_writers() {
  local id link flags
  writers=()
  unless_vanished find /proc/[0-9]*/{fd,map_files} -type l -perm -u=rw -lname '/*' ! -lname '/dev/*' >"$work/copies/links"
  # Some of these links have gone by now, or lead to file systems that are closed to root, and so to the backup.
  while read -r id link; do
    flags=$(grep -soP '^flags:\s*\K\d+' "${link%/*/*}/fdinfo/${link##*/}") || flags=0
    ((flags & 02000)) || writers[$id]=${link%/*/*}
  done < <(xargs -r stat -L -c '%d:%i %n' <"$work/copies/links" 2>/dev/null)
}

# describe_process /proc/PID: prints its unit, or else its name.
describe_process() {
  grep -sm 1 -oP '^0::.*?/\K[^/]+\.service(?=/|$)' "$1/cgroup" || echo "the process $(cat "$1/comm" 2>/dev/null) (${1##*/})"
}

# note_inconsistent WRITER VERB FILE: makes the snapshot partial, with one message for each writer.
note_inconsistent() {
  local advice="add $1 to STOP in the backup's environment"
  if [[ $1 != *.service || " ${held[*]} " == *" $1 "* ]]; then
    advice="STOP does not end it, so stop it in the task, or save a dump and name its directory in SKIP"
  fi
  problems[$1]="$1 $2 ${3#"$view"} during the backup; $advice"
}

# checksum FILE SIZE: only the first bytes count, so that a file may grow.
checksum() { unless_vanished head -c "$2" "$1" | cksum; }

# copy_sqlite FILE ID: puts a consistent copy in the place of a SQLite database.
copy_sqlite() {
  local copy status=0
  copy=$(mktemp -p "$work/copies")
  # With this mode, SQLite does not create a database that has just been deleted.
  sqlite3 -bail "file:$(printf %s "$1" | sed 's/%/%25/g; s/?/%3f/g; s/#/%23/g')?mode=rw" '.timeout 60000' \
    'begin; pragma schema_version' ".backup $copy" </dev/null >/dev/null || status=$?
  case $status in
    0)
      { chown --reference "$1" "$copy" && chmod --reference "$1" "$copy" && mount --bind "$copy" "$1"; } || [[ ! -e $1 ]]
      for suffix in wal shm journal; do
        excluded+=(--exclude "$(pattern "$1-$suffix")")
        journals[$1-$suffix]=yes
      done
      ;;
    5) note_inconsistent "$(describe_process "${writers[$2]-unknown}")" 'has locked' "$1" ;;
    # An upload may begin with the same bytes.
    11 | 26) echo "${1#"$view"} is not a sound database, and is saved as it is" >&2 ;;
    *) [[ ! -e $1 ]] || fail "SQLite cannot copy ${1#"$view"}; fix the error above, or name its directory in SKIP" ;;
  esac
}

# PostgreSQL does not keep all its files open, but it runs in its data directory.
check_postgresql() {
  for process in /proc/[0-9]*; do
    [[ ! $process/cwd -ef $1 ]] || { note_inconsistent "$(describe_process "$process")" 'has run PostgreSQL in' "$1" && return; }
  done
}

# Lists the files, copies the SQLite databases, and notes the content of the other files that a database may have open.
prepare_files() {
  local id size entry file start
  find_writers
  unless_vanished find $view -type f -printf '%D:%i %s %p\0' >"$work/copies/files"
  while IFS= read -r -d '' entry; do
    id=${entry%% *} entry=${entry#* } size=${entry%% *} file=${entry#* }
    [[ $file != */postmaster.pid || ! -d ${file%/*}/pg_xact ]] || check_postgresql "${file%/*}"
    # restic reports a file that cannot be read.
    if ((size % 512 == 0)) && LC_ALL=C read -r -d '' -n 16 start 2>/dev/null <"$file" && [[ $start == 'SQLite format 3' ]]; then
      copy_sqlite "$file" "$id"
    elif [[ -n ${writers[$id]-} ]]; then
      units[$id]=$(describe_process "${writers[$id]}")
      checksums[$id]=$(checksum "$file" "$size")
    fi
  done <"$work/copies/files"
  touch "$work/copies/began"
}

# Notes each open file that was overwritten while restic read it.
find_overwritten_files() {
  local id size entry file now
  find_writers
  printf '%s \n' none "${!checksums[@]}" "${!writers[@]}" >"$work/copies/open"
  grep -azFf "$work/copies/open" "$work/copies/files" >"$work/copies/candidates" || (($? == 1))
  while IFS= read -r -d '' entry; do
    id=${entry%% *} entry=${entry#* } size=${entry%% *} file=${entry#* }
    now=$(unless_vanished stat -c '%d:%i %s' "$file")
    [[ ${now% *} == "$id" && -z ${journals[$file]-} ]] || continue
    if [[ -n ${checksums[$id]-} ]]; then
      now=$(checksum "$file" "$size")
      [[ $now == "${checksums[$id]}" || ! -e $file ]] || note_inconsistent "${units[$id]}" 'has written to' "$file"
    elif [[ -n ${writers[$id]-} && $file -nt $work/copies/began ]] && ((${now#* } <= size)); then
      # It was opened only during the backup, and has changed without growing.
      note_inconsistent "$(describe_process "${writers[$id]}")" 'has written to' "$file"
    fi
  done <"$work/copies/candidates"
}

forget_unfinished() {
  unfinished=$(snapshots unfinished)
  for id in $unfinished; do patiently forget "$id"; done
}

# Restarts the units of STOP behind a unit that is still starting for as long as this script lives. So systemd lets every
# request to start them wait, and starts them by itself if this script is killed. Nothing of that outlasts a reboot.
stop_units() {
  local name unit parts
  for name in $STOP; do
    [[ $(property "$name" LoadState) != not-found ]] || { echo "this node has no $name to stop" >&2 && continue; }
    parts=$(property "$name" Id,ConsistsOf,BoundBy)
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
  ((${#held[@]})) || return 0
  held=() stopped=()
  is_stopped $hold || systemctl stop $hold
  ((${#waiting[@]} == 0)) || systemctl start "${waiting[@]}"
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

save() {
  [[ -z $* || $* == --anew ]] || fail "the only argument of save is --anew"
  mapfile -t all < <(printf %s "$DIRECTORIES")
  begin "${all[@]}"
  last=$(snapshots complete | tail -n 1) || fail "cannot read the repository; for a new one, run the task \`restic -- init\`"
  before='' excluded=() held=() stopped=()
  local -A writers=() units=() checksums=() journals=() problems=()
  [[ -z $last || $* == --anew ]] || before=$(restic dump --no-lock "$last" /contents)
  trap 'rm -rf $work/copies; start_again' EXIT
  rm -rf $work/copies && mkdir $work/copies
  for directory in "${directories[@]}"; do
    content=$(unless_vanished find "$directory/" -type f -print -quit)
    note "$directory" "$directory" "$content"
  done
  each_cluster save_cluster
  [[ -e contents ]] || fail "$NODE has nothing to save; give a service \`state\`, or take the backup off this node"
  # restic makes a snapshot even if it could not read all files, so only its success earns the tag that a restore asks for.
  forget_unfinished
  stop_units
  prepare_files
  patiently backup --host "$NODE" --tag unfinished "${excluded[@]}" . || { forget_unfinished && exit 1; }
  find_overwritten_files
  for unit in "${held[@]}"; do
    is_stopped "$unit" || problems[$unit]="$unit was started by force during the backup; run the backup again"
  done
  # The snapshot is worth most when a database does not come back.
  local has_started=yes
  start_again || has_started=no
  if ((${#problems[@]})); then keep_partial_snapshot; else keep_complete_snapshot; fi
  [[ $has_started == yes ]] || fail "a unit of STOP has not started again; see its logs"
}

keep_complete_snapshot() {
  cat $work/copies/known >$known
  sync $known
  patiently tag --host "$NODE" --tag unfinished --set complete
  new=$(snapshots complete | tail -n 1)
  [[ $new != "$last" ]] || fail "the new snapshot is not the latest complete one; check the repository and this node's clock"
  forget_old_snapshots complete
  echo "saved snapshot ${new::8}"
}

keep_partial_snapshot() {
  printf '%s\n' "${problems[@]}" | sort >&2
  patiently tag --host "$NODE" --tag unfinished --set partial
  new=$(snapshots partial | tail -n 1)
  forget_old_snapshots partial
  fail "snapshot ${new::8} is only partial: it has the other data, but a restore does not take it by itself"
}

require_saved() {
  grep -qxF -e "full $1" -e "empty $1" <<<"$saved" || fail "snapshot ${SNAPSHOT::8} lacks $1; to leave it empty, name it in SKIP"
}

# Loads the dump into a copy of the empty cluster, which no client can reach, and then exchanges the two in one step.
restore_cluster() {
  local unit=postgresql@$version-$name copy=$data.restoring control=/usr/lib/postgresql/$version/bin/pg_ctl
  if [[ -n $content ]]; then
    # An earlier try may have come this far, and clients may have written since.
    grep -qxF "$(identity "$SNAPSHOT" "$data")" $known ||
      fail "the PostgreSQL cluster $name has roles or tables; create it anew, or name $dump in SKIP to keep it"
    return
  fi
  require_saved "$dump"
  ! as_postgres "$control" status -D "$copy" &>/dev/null || as_postgres "$control" stop -s -m immediate -D "$copy"
  rm -rf "$copy"
  systemctl stop "$unit"
  cp -a "$data" "$copy"
  systemctl start "$unit"
  as_postgres "$control" start -s -D "$copy" -l "$copy/restore.log" -o "-c config_file=/etc/postgresql/$version/$name/postgresql.conf \
    -c data_directory=$copy -k $copy -p 5432 -h '' -c external_pid_file=$copy/restore.pid -c archive_mode=off \
    -c synchronous_commit=off -c shared_buffers=128MB" || fail "$(cat "$copy/restore.log")"
  status=0
  restic dump --no-lock "$SNAPSHOT" "$dump" | sed '0,/^CREATE ROLE postgres;$/{//d}' |
    as_postgres psql -Xq -h "$copy" -p 5432 -v ON_ERROR_STOP=1 >/dev/null || status=$?
  as_postgres "$control" stop -s -t 3600 -D "$copy"
  ((status == 0)) || fail "PostgreSQL has not loaded $dump"
  { identity "$dump" "$copy" && identity "$SNAPSHOT" "$copy"; } >>$known
  sync -f $known "$copy"
  systemctl stop "$unit"
  # 2 is RENAME_EXCHANGE, for which the mv of Debian 12 has no option.
  perl -e 'require "syscall.ph"; syscall(SYS_renameat2(), 0, $ARGV[0], 0, $ARGV[1], 2) == 0 or die "@ARGV: $!\n"' "$copy" "$data"
  sync -f "$data"
  systemctl start "$unit"
  rm -rf "$copy" "$data/restore.log"
}

choose_snapshot() {
  local newest risk='a database in it may be damaged'
  newest=$(snapshots complete partial | tail -n 1)
  [[ -n $newest ]] || fail "the repository has no backup of $NODE; on its first day, deploy with --start-empty"
  SNAPSHOT=$(snapshots complete | tail -n 1)
  [[ -n $SNAPSHOT ]] ||
    fail "$NODE has only partial snapshots; to restore the latest although $risk, set \`SNAPSHOT: ${newest::8}\` in the backup's environment"
  [[ $newest == "$SNAPSHOT" ]] ||
    echo "warning: the partial snapshot ${newest::8} is newer than ${SNAPSHOT::8}, but $risk; the task \`restic\` can fetch its other files"
}

restore() {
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
  restic snapshots --no-lock --json "$SNAPSHOT" | jq -r '.[] | "restored snapshot \(.short_id) of \(.time) (\(.tags // [] | join(" ")))"'
}

case $RESTIC_REPOSITORY in
  # What `imagegen lab` has in place of your address.
  lab-dummy-*) RESTIC_REPOSITORY=/var/backups/restic ;;
  /* | *:*) ;;
  *) fail "the secret backup-repository is not an address of restic, such as sftp:USER@HOST:/PATH" ;;
esac
"$@"
