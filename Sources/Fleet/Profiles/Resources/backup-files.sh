# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions copy SQLite databases, and find other files that change while they are saved.

# Fills $writers with a process for each DEVICE:INODE that is open as a database has it: to read and write, and not to append.
find_writers() {
  local id link flags
  writers=()
  LC_ALL=C find /proc/[0-9]*/{fd,map_files} -type l -perm -u=rw -lname '/*' ! -lname '/dev/*' >"$work/copies/links" \
    2>"$work/errors" || note_uninspected_processes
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
  note_writable_files
  touch "$work/copies/began"
}

# is_overwritten FILE CHECKSUM EARLIER-SIZE SIZE: without an earlier checksum, a file counts if it has changed and not grown.
is_overwritten() {
  local now
  [[ -n $2 ]] || { [[ $1 -nt $work/copies/began ]] && (($4 <= $3)); return; }
  now=$(checksum "$1" "${2#* }") || exit
  [[ $now != "$2" && -e $1 ]]
}

# Notes each file that was overwritten while restic read it.
find_overwritten_files() {
  local id size entry file now
  find_writers
  find_suspects
  printf '%s \n' none "${!checksums[@]}" "${!writers[@]}" "${!suspects[@]}" >"$work/copies/open"
  grep -azFf "$work/copies/open" "$work/copies/files" >"$work/copies/candidates" || (($? == 1))
  while IFS= read -r -d '' entry; do
    id=${entry%% *} entry=${entry#* } size=${entry%% *} file=${entry#* }
    now=$(unless_vanished stat -c '%d:%i %s' "$file")
    [[ ${now% *} == "$id" && -z ${journals[$file]-} ]] || continue
    [[ -n ${checksums[$id]-}${writers[$id]-}${suspects[$id]-} ]] || continue
    is_overwritten "$file" "${checksums[$id]-${earlier_checksums[$file]-}}" "$size" "${now#* }" || continue
    if [[ -n ${units[$id]-}${writers[$id]-} ]]; then
      note_inconsistent "${units[$id]-$(describe_process "${writers[$id]}")}" 'has written to' "$file"
    else
      note_inconsistent "${suspects[$id]}" 'cannot be inspected, and may have written to' "$file"
    fi
  done <"$work/copies/candidates"
}
