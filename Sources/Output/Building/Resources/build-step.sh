#!/bin/sh
# build-step OUTPUT COPY KEPT MISSING-STATUS COMMAND…: runs the command, and leaves a copy of its output. Earlier copies are two
# levels above COPY. Prints where in the directory KEPT it has put files that no step has made.
output=./$1 copy=$2 kept=$3 missing=$4
shift 4
directory=${copy%/*/*} aside=$kept/.aside/${output#./}
is_there() { [ -e "$1" ] || [ -L "$1" ]; }
# Some tools make their directories read-only.
make_writable() { find "$1" -type d ! -perm -u+w -exec chmod u+w {} +; }
remove() { ! is_there "$1" || { make_writable "$1" && rm -rf "$1"; }; }
move() { mkdir -p "${2%/*}" && make_writable "$1" && mv -T "$1" "$2"; }
# Prints `DIGEST  NAME` for each file of a directory, and `TARGET  NAME` for each link.
contents() (cd "$1" && find . -type f -exec sha256sum -z {} + && find . -type l ! -lname '* *' -printf '%l  %p\0')

# subtract PATH OTHER: deletes from PATH what OTHER has too, with the same name and content.
subtract() {
  if [ -L "$1" ]; then
    # The command makes its output as a link, as Nix does.
    [ ! -L "$2" ] || rm "$1"
  elif [ -d "$1" ] && [ -d "$2" ]; then
    { contents "$1"; contents "$2"; } | LC_ALL=C sort -z | LC_ALL=C uniq -z -d | cut -z -d ' ' -f 3- |
      (cd "$1" && xargs -0 -r rm -f) && find "$1" -type d -empty -delete
  elif [ -f "$1" ] && [ -f "$2" ] && digest=$(sha256sum < "$1") && [ "$digest" = "$(sha256sum < "$2")" ]; then
    rm -f "$1"
  fi
}

# retire PATH [NEW-OUTPUT]: deletes what a step is known to have made. The rest may be the only copy of a user's files.
retire() {
  is_there "$1" || return 0
  make_writable "$1" || return
  # The last run may have had another command, or another kind of node.
  for made in "$directory"/* "$copy" "${2:-}" "${directory%/*}"/*/*; do subtract "$1" "$made" || return; done
  is_there "$1" || return 0
  # What comes back for every build, such as the libraries that another step installs, is kept once.
  number=1
  while target=$kept/$number/${output#./} && is_there "$kept/$number"; do
    diff -q -r --no-dereference "$1" "$target" > /dev/null 2>&1 && { remove "$1"; return; }
    number=$((number + 1))
  done
  move "$1" "$target" && printf '%s\0' "$target"
}

tidy() {
  [ ! -d "$kept/.aside" ] || find "$kept/.aside" -type d -empty -delete
  [ "$(ls -A "$kept")" != .gitignore ] || rm -r "$kept"
}

# The lock keeps two runs from writing one output. A compiler's daemon does not inherit it.
exec 9< . && flock 9 && mkdir -p "$kept" && echo '*' > "$kept/.gitignore" || exit
trap tidy EXIT
# Where a killed run of imagegen 0.3.0 has left the output.
retire "${output%/*}/.${output##*/}.imagegen~" || exit
# What an earlier run has left must not pass for the output of this one. It is aside already if that run was killed.
if is_there "$aside"; then retire "$output"; else ! is_there "$output" || move "$output" "$aside"; fi || exit
trap : HUP INT PIPE TERM
(exec "$@") >&2 9<&-
status=$?
if [ "$status" != 0 ] || ! is_there "$output"; then
  trap '' HUP INT PIPE TERM
  remove "$output" && is_there "$aside" && move "$aside" "$output"
  exit $((status == 0 ? missing : status == missing ? 1 : status))
fi
trap - HUP INT PIPE TERM
# A command that copies the whole source has copied the former output too.
find "$output" -name "$kept" -prune -exec rm -rf {} + && retire "$aside" "$output" || exit

remove "${copy%/*}" && mkdir "${copy%/*}" && cp -R -H --preserve=mode --reflink=auto "$output" "$copy" &&
  make_writable "$directory" && sync -f "$directory"
