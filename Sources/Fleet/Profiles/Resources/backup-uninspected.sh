# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions judge processes whose open files root cannot list, as in a restricted container.

# Prints the options of setpriv that give a command the rights of /proc/PID, or `root` if it can ignore permissions.
rights_of() {
  local key values uid gid groups='' capabilities
  while read -r key values; do
    case $key in
      Uid:) uid=${values##*$'\t'} ;;
      Gid:) gid=${values##*$'\t'} ;;
      Groups:) groups=$values ;;
      CapPrm:) capabilities=$((16#$values)) ;;
    esac
  done <"$1/status"
  # The mask has CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_FOWNER, CAP_SETGID and CAP_SETUID.
  if ((capabilities & 0xcb)); then echo root; else echo "--reuid=$uid --regid=$gid --groups=$gid${groups:+,${groups// /,}}"; fi
}

# Adds the processes that the last errors name to $uninspected, which has one of them for each set of rights.
note_uninspected_processes() {
  local process rights
  ! grep -vE '/proc/[0-9]+' "$work/errors" >&2 || return 1
  for process in $(grep -viE "$vanished" "$work/errors" | grep -oE '/proc/[0-9]+' | sort -u); do
    if ! rights=$(rights_of "$process" 2>/dev/null); then
      [[ -e $process ]] || continue
      rights=root
    fi
    [[ -z ${uninspected[$rights]-} ]] || continue
    uninspected[$rights]=$(describe_process "$process")
    echo "cannot see which files ${uninspected[$rights]} has open" >&2
  done
}

# find_writable_files RIGHTS [TEST]…: prints the saved files that pass find's tests, and that a process with these rights can change.
# shellcheck disable=SC2086,SC2206  # The rights are a list of options.
find_writable_files() {
  local filter=(cat)
  if [[ $1 != root ]] && setpriv $1 true 2>/dev/null; then
    filter=(xargs -0r setpriv $1 "$BASH" -c 'for file; do [[ ! -w $file && ! -O $file ]] || printf "%s\0" "$file"; done' -)
  fi
  unless_vanished find $view -type f "${@:2}" -print0 | "${filter[@]}"
}

# Fills $earlier_checksums for all files that an uninspected process can change.
note_writable_files() {
  local rights sum size file
  # A write to a mapped file changes its date only if the page was saved to the disk before.
  touch -d '10 minutes ago' "$work/copies/recently"
  for rights in "${!uninspected[@]}"; do
    # A file without a checksum is judged by its date and size.
    while read -r sum size file; do
      [[ $file != "$view"/* ]] || earlier_checksums[$file]="$sum $size"
    done < <(find_writable_files "$rights" | xargs -0r cksum 2>/dev/null)
  done
}

# Fills $suspects with an uninspected process for each DEVICE:INODE that has changed, and that it can change.
find_suspects() {
  local rights id
  for rights in "${!uninspected[@]}"; do
    find_writable_files "$rights" -cnewer "$work/copies/recently" >"$work/copies/changed"
    for id in $(xargs -0r stat -c %d:%i <"$work/copies/changed" 2>/dev/null); do suspects[$id]=${uninspected[$rights]}; done
  done
}
