#!/bin/bash
# backup.sh save [--anew] | restore [DIRECTORY]… | restic ARGUMENT…
# A snapshot has each directory under its usual name, /postgresql/CLUSTER.sql, and a list of both in /contents.
set -euo pipefail
shopt -s inherit_errexit
: "${NODE:?}" "${DIRECTORIES?}" "${KEEP:?}" "${SKIP=}" "${STOP=}" "${SNAPSHOT=}"
view=/run/restic-backup work=/var/cache/restic-backup known=/var/lib/restic-backup/known
export RESTIC_CACHE_DIR=$work/cache RESTIC_REPOSITORY=${RESTIC_REPOSITORY%$'\n'}

fail() { echo "$*" >&2 && exit 1; }
is_skipped() { [[ " $SKIP " == *" $1 "* ]]; }
pattern() { printf %s "$1" | sed 's/[][*?\\]/\\&/g'; }
snapshots() { restic snapshots --no-lock --json --host "$NODE" --tag "$1" | jq -r '.[]?.id'; }
as_postgres() { runuser -u postgres -- "$@" 9<&-; }
# A directory that was made again has another time of birth.
identity() { echo "$(stat -L -c %.9W "$2") $1"; }

# Runs restic once no other node has locked the repository.
patiently() {
  until restic --quiet "$@" 2>"$work/errors"; do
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

# Puts a consistent copy in the place of each SQLite database. Their first bytes tell them from other files.
copy_databases() {
  find $view -ignore_readdir_race -type f -printf '%s %p\0' >"$work/copies/files"
  while IFS= read -r -d '' entry; do
    file=${entry#* }
    [[ $file != */postmaster.pid || ! -d ${file%/*}/pg_xact ]] ||
      fail "${file#"$view"} belongs to a database that runs; name its unit in STOP"
    ((${entry%% *} % 512 == 0)) || continue
    LC_ALL=C read -r -d '' -n 16 start <"$file" || continue
    [[ $start == 'SQLite format 3' ]] || continue
    copy=$(mktemp -p "$work/copies") status=0
    sqlite3 -bail "$file" '.timeout 60000' 'begin; pragma schema_version' ".backup $copy" </dev/null >/dev/null || status=$?
    case $status in
      0) ;;
      # An upload may begin with the same bytes.
      11 | 26) echo "${file#"$view"} is not a sound database, and is saved as it is" >&2 && continue ;;
      *) fail "SQLite cannot copy ${file#"$view"}; if its service locks it, name that unit in STOP" ;;
    esac
    chown --reference "$file" "$copy"
    chmod --reference "$file" "$copy"
    mount --bind "$copy" "$file"
    for suffix in wal shm journal; do excluded+=(--exclude "$(pattern "$file-$suffix")"); done
  done <"$work/copies/files"
}

forget_unfinished() {
  unfinished=$(snapshots unfinished)
  for id in $unfinished; do patiently forget "$id"; done
}

start_again() {
  for unit in "${stopped[@]}"; do systemctl start "$unit"; done
  stopped=()
}

save() {
  [[ -z $* || $* == --anew ]] || fail "the only argument of save is --anew"
  mapfile -t all < <(printf %s "$DIRECTORIES")
  begin "${all[@]}"
  last=$(snapshots complete | tail -n 1) || fail "cannot read the repository; for a new one, run the task \`restic -- init\`"
  before='' excluded=() stopped=()
  [[ -z $last || $* == --anew ]] || before=$(restic dump --no-lock "$last" /contents)
  trap 'rm -rf $work/copies; start_again' EXIT
  rm -rf $work/copies && mkdir $work/copies
  for directory in "${directories[@]}"; do
    content=$(find "$directory/" -type f -print -quit)
    note "$directory" "$directory" "$content"
  done
  each_cluster save_cluster
  [[ -e contents ]] || fail "$NODE has nothing to save; give a service \`state\`, or take the backup off this node"
  for unit in $STOP; do ! systemctl --quiet is-active "$unit" || stopped+=("$unit"); done
  for unit in "${stopped[@]}"; do systemctl stop "$unit"; done
  copy_databases
  # restic makes a snapshot even if it could not read all files, so only its success earns the tag that a restore asks for.
  forget_unfinished
  patiently backup --host "$NODE" --tag unfinished "${excluded[@]}" . || { forget_unfinished && exit 1; }
  start_again
  cat $work/copies/known >$known
  sync $known
  patiently tag --host "$NODE" --tag unfinished --set complete
  new=$(snapshots complete | tail -n 1)
  [[ $new != "$last" ]] || fail "the new snapshot is not the latest complete one; check the repository and this node's clock"
  read -r -a policy <<<"$KEEP"
  patiently forget --host "$NODE" --tag complete --group-by host --prune "${policy[@]}" >/dev/null
  echo "saved snapshot ${new::8}"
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

restore() {
  begin "$@"
  [[ -n $SNAPSHOT ]] || SNAPSHOT=$(snapshots complete | tail -n 1)
  [[ -n $SNAPSHOT ]] || fail "the repository has no backup of $NODE; on its first day, deploy with --start-empty"
  saved=$(restic dump --no-lock "$SNAPSHOT" /contents)
  for directory in "${directories[@]}"; do
    require_saved "$directory"
    restic restore --quiet --no-lock "$SNAPSHOT" --target $view --include "$(pattern "$directory")" >/dev/null
    identity "$directory" "$directory" >>$known
    sync -f $known "$directory"
  done
  each_cluster restore_cluster
  restic snapshots --no-lock --json "$SNAPSHOT" | jq -r '.[] | "restored snapshot \(.short_id) of \(.time)"'
}

case $RESTIC_REPOSITORY in
  # What `imagegen lab` has in place of your address.
  lab-dummy-*) RESTIC_REPOSITORY=/var/backups/restic ;;
  /* | *:*) ;;
  *) fail "the secret backup-repository is not an address of restic, such as sftp:USER@HOST:/PATH" ;;
esac
"$@"
