# shellcheck shell=bash disable=SC2034,SC2154  # It shares its variables with backup.sh.
# These functions find data that a symbolic link keeps out of the backup, because restic saves only the link.

# These directories hold the system's programs, settings, logs, caches and sockets.
system_directories=(
  /bin /boot /dev /etc /lib /lib32 /lib64 /nix /proc /run /sbin /snap /sys /tmp /usr
  /var/cache /var/lib/imagegen /var/log /var/tmp
)

# is_within PATH DIRECTORY…
is_within() {
  local directory
  for directory in "${@:2}"; do [[ $1/ != "${directory%/}"/* ]] || return 0; done
  return 1
}

# Returns whether a path is a directory with a file in it, or a file that is not a program.
holds_data() {
  if [[ -d $1 ]]; then [[ -n $(find "$1" -type f -print -quit 2>/dev/null) ]]; else [[ -f $1 && ! -x $1 ]]; fi
}

# Prints the first link in a directory that leads to data.
find_link_to_data() {
  local link target
  while IFS= read -r -d '' link; do
    target=$(realpath -m -- "$link")
    if ! is_within "$target" "${system_directories[@]}" && holds_data "$target"; then echo "$link" && return; fi
  done < <(find "$1/" -type l -print0)
}

# Fills $unsaved_links with the links in the saved directories that lead to data outside them, and notes their advice.
find_unsaved_links() {
  local link target directory covered skipped
  ((${#directories[@]})) || return 0
  read -r -a skipped <<<"$SKIP"
  realpath -mz -- "${directories[@]}" "${skipped[@]}" >"$work/copies/covered"
  mapfile -d '' covered <"$work/copies/covered"
  unless_vanished find $view -type l -printf '/%P\0' >"$work/copies/symlinks"
  xargs -0r realpath -mz -- <"$work/copies/symlinks" >"$work/copies/targets"
  while IFS= read -r -d '' link <&3 && IFS= read -r -d '' target <&4; do
    ! is_within "$target" "${covered[@]}" "${system_directories[@]}" && ! is_within "$link" "${skipped[@]}" &&
      ! is_skipped "$target" && holds_data "$target" || continue
    if [[ -d $target ]]; then directory=$target; else directory=${target%/*}; fi
    unsaved_links+=("$link")
    covered+=("$target")
    echo "link ${link//$'\n'/?}" >>contents
    omissions+=("$link leads to $target, which is not saved; add \`writes: [$directory]\` to its service, whose \`user\` must own it, or, if it needs no backup, set \`SKIP: ${SKIP:+$SKIP }$target\` in the backup's environment")
  done 3<"$work/copies/symlinks" 4<"$work/copies/targets"
}
