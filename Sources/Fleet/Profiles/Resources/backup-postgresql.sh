# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions dump and load PostgreSQL.

as_postgres() { runuser -u postgres -- "$@" 9<&-; }

# Runs SQL in the cluster that $connection names.
query() { as_postgres "${clients}psql" "${connection[@]}" -XAtq -v ON_ERROR_STOP=1 "$@"; }

# Calls a function for each PostgreSQL cluster. It finds these variables:
#   name, dump, data, cluster_unit  the cluster's name, its file in a snapshot, its directory and its unit
#   clients, control                the prefix of psql and pg_dumpall, and the path of pg_ctl
#   connection, server_options      the options with which a client reaches it, and with which a copy of it starts
#   content                         empty if the cluster has no data
each_cluster() {
  if [[ ! -e /etc/NIXOS ]] && command -v pg_lsclusters >/dev/null; then each_debian_cluster "$1"; else with_nixos_cluster "$1"; fi
}

each_debian_cluster() {
  clusters=$(pg_lsclusters --json)
  names=$(jq -r 'map(.cluster) | unique[]' <<<"$clusters")
  for name in $names; do
    dump=/postgresql/$name.sql
    ! is_skipped "$dump" || continue
    jq -r --arg name "$name" 'map(select(.cluster == $name and .running == 1)) | select(length == 1)[] |
      "\(.version) \(.pgdata)"' <<<"$clusters" >"$work/cluster"
    read -r version data <"$work/cluster" ||
      fail "exactly one PostgreSQL cluster $name has to run; name its service in requires, or $dump in SKIP"
    cluster_unit=postgresql@$version-$name clients='' control=/usr/lib/postgresql/$version/bin/pg_ctl
    connection=(--cluster "$version/$name") server_options="-c config_file=/etc/postgresql/$version/$name/postgresql.conf"
    # The role, database or table that initdb has not made, if there is one.
    content=$(query -c 'select oid from (select oid from pg_roles union
      select oid from pg_database union select oid from pg_class) objects where oid >= 16384 limit 1')
    "$1"
  done
}

# The files of a unit in STOP are saved instead of a dump.
is_saved_as_files() { [[ " $STOP " == *" $1 "* || " $STOP " == *" ${1%.service} "* ]]; }

# NixOS has one cluster. Its unit has the data directory in PGDATA, and starts a server that has the other programs beside it.
with_nixos_cluster() {
  local loaded environment command port sockets locales
  [[ ! -e /etc/NIXOS ]] || refuse_other_clusters
  name=main dump=/postgresql/main.sql cluster_unit=postgresql.service
  if is_skipped "$dump" || is_saved_as_files $cluster_unit; then return 0; fi
  loaded=$(property $cluster_unit LoadState)
  [[ $loaded != not-found && $loaded != masked ]] || return 0
  environment=$(property $cluster_unit Environment | tr ' ' '\n')
  command=$(property $cluster_unit ExecStart)
  data=$(sed -n 's/^PGDATA=//p' <<<"$environment")
  clients=$(sed -En 's|.*path=(/[^ ;]*/)postgres ;.*|\1|p' <<<"$command")
  # On other systems, that unit may be a container or what a removed package has left.
  [[ -e /etc/NIXOS || -n $data ]] || return 0
  [[ -n $data && -x ${clients:-/none/}pg_dumpall ]] ||
    fail "cannot dump $cluster_unit, as it is not that of services.postgresql; name it in STOP and its directory in state, or $dump in SKIP"
  [[ $(property $cluster_unit ActiveState) == active ]] ||
    fail "$cluster_unit has to run; start it and name its service in requires, or name $dump in SKIP"
  port=$(sed -n 4p "$data/postmaster.pid") sockets=$(sed -n 5p "$data/postmaster.pid")
  # A copy of the server needs the same locales.
  locales=$(sed -n 's/^LOCALE_ARCHIVE=//p' <<<"$environment")
  [[ -z $locales ]] || export LOCALE_ARCHIVE=$locales
  # The unit may give the server its certificate, which a copy does not get.
  connection=(-h "${sockets:-localhost}" -p "$port") control=${clients}pg_ctl server_options='-c ssl=off'
  require_open_databases
  content=$(find_table)
  "$1"
}

refuse_other_clusters() {
  local instances instance
  instances=$(systemctl list-units --all --plain --no-legend 'postgresql@*.service' | cut -d ' ' -f 1)
  for instance in $instances; do
    name=${instance#*@} dump=/postgresql/${name%.service}.sql
    is_skipped "$dump" || is_saved_as_files "$instance" ||
      fail "cannot dump $instance; name it in STOP and its directory in state, or $dump in SKIP"
  done
}

# pg_dumpall leaves out a database that takes no connections, and does not say so.
find_closed_databases() {
  query -c "select string_agg(datname, ', ') from pg_database where not datallowconn and datname <> 'template0'"
}

require_open_databases() {
  local closed
  closed=$(find_closed_databases)
  [[ -z $closed ]] || fail "cannot dump the database $closed, which allows no connections; allow them, or drop it"
}

# Prints a database that has tables or large objects of its own. Roles, empty databases and extensions do not count,
# because NixOS creates them at the first start.
find_table() {
  local databases database found
  databases=$(query -c 'select datname from pg_database where datallowconn')
  while IFS= read -r database; do
    found=$(PGDATABASE=$database query -c "select oid from pg_class where oid >= 16384 and relkind in ('r', 'p', 'S', 'm')
      and oid not in (select objid from pg_depend where deptype = 'e') union select oid from pg_largeobject_metadata limit 1" </dev/null)
    [[ -z $found ]] || { printf '%s\n' "$database" && return; }
  done <<<"$databases"
}

save_cluster() {
  local closed
  note "$dump" "$data" "$content"
  closed=$(find_closed_databases)
  [[ -z $closed ]] || echo "warning: the dump lacks the database $closed, which allows no connections" >&2
  [[ -d postgresql ]] || { mkdir -m 700 "$work/copies/sql" && mount --bind --mkdir "$work/copies/sql" postgresql; }
  as_postgres "${clients}pg_dumpall" "${connection[@]}" --no-tablespaces >".$dump"
}

# Drops the roles and the empty databases that NixOS has created, since the dump creates them too.
drop_initial_objects() {
  query >/dev/null <<'SQL'
select format('alter database %I is_template false', datname), format('drop database %I', datname)
  from pg_database where oid >= 16384 \gexec
select format('reassign owned by %I to postgres', rolname), format('drop owned by %I', rolname), format('drop role %I', rolname)
  from pg_roles where oid >= 16384 \gexec
SQL
}

exchange_directories() {
  # The mv of Debian 12 lacks that option. 2 is RENAME_EXCHANGE.
  if [[ $(mv --help) == *--exchange* ]]; then
    mv -T --exchange "$1" "$2"
  else
    perl -e 'require "syscall.ph"; syscall(SYS_renameat2(), 0, $ARGV[0], 0, $ARGV[1], 2) == 0 or die "@ARGV: $!\n"' "$1" "$2"
  fi
}

# Loads the dump into a copy of the empty cluster, which no client can reach, and then exchanges the two in one step.
restore_cluster() {
  local copy=$data.restoring connection=(-h "$data.restoring" -p 5432)
  if [[ -n $content ]]; then
    # An earlier try may have come this far, and clients may have written since.
    grep -qxF "$(identity "$SNAPSHOT" "$data")" $known ||
      fail "the PostgreSQL cluster $name has roles or tables; create it anew, or name $dump in SKIP to keep it"
    return
  fi
  require_saved "$dump"
  ! as_postgres "$control" status -D "$copy" &>/dev/null || as_postgres "$control" stop -s -m immediate -D "$copy"
  rm -rf "$copy"
  systemctl stop "$cluster_unit"
  cp -a "$data" "$copy"
  # With this file, NixOS would run its initialScript on the restored data.
  rm -f "$copy/.first_startup"
  systemctl start "$cluster_unit"
  as_postgres "$control" start -s -D "$copy" -l "$copy/restore.log" -o "$server_options \
    -c data_directory=$copy -k $copy -p 5432 -h '' -c external_pid_file=$copy/restore.pid -c archive_mode=off \
    -c synchronous_commit=off -c shared_buffers=128MB" || fail "$(cat "$copy/restore.log")"
  status=0
  drop_initial_objects && restic dump --no-lock "$SNAPSHOT" "$dump" | sed '0,/^CREATE ROLE postgres;$/{//d}' | query >/dev/null || status=$?
  as_postgres "$control" stop -s -t 3600 -D "$copy"
  ((status == 0)) || fail "PostgreSQL has not loaded $dump"
  { identity "$dump" "$copy" && identity "$SNAPSHOT" "$copy"; } >>$known
  sync -f $known "$copy"
  systemctl stop "$cluster_unit"
  exchange_directories "$copy" "$data"
  sync -f "$data"
  systemctl start "$cluster_unit"
  rm -rf "$copy" "$data/restore.log"
}
