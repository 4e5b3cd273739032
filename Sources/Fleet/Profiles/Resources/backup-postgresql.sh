# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions dump and load PostgreSQL.

as_postgres() { runuser -u postgres -- "$@" 9<&-; }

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

save_cluster() {
  note "$dump" "$data" "$content"
  [[ -d postgresql ]] || { mkdir -m 700 "$work/copies/sql" && mount --bind --mkdir "$work/copies/sql" postgresql; }
  as_postgres pg_dumpall --cluster "$version/$name" --no-tablespaces >".$dump"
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
