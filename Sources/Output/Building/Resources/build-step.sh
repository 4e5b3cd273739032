#!/bin/sh
# build-step OUTPUT PLACE MISSING-STATUS COMMAND…: runs the command, and keeps a copy of what it leaves as PLACE. That is there
# only once it is complete, and is then the only one in its directory.
output=./$1 place=$2 missing=$3
shift 3
directory=${place%/*} aside=${output%/*}/.${output##*/}.imagegen~
kept=.imagegen-kept
is_there() { [ -e "$1" ] || [ -L "$1" ]; }
# Some tools make their directories read-only.
make_writable() { find "$1" -type d ! -perm -u+w -exec chmod u+w {} +; }
remove() { ! is_there "$1" || { make_writable "$1" && rm -rf "$1"; }; }
# Prints `DIGEST  NAME` for each file of a directory, and `TARGET  NAME` for each link.
contents() (cd "$1" && find . -type f -exec sha256sum -z {} + && find . -type l ! -lname '* *' -printf '%l  %p\0')

# subtract PATH OTHER: deletes from PATH what OTHER has too, with the same name and content.
subtract() {
  if [ -d "$1" ] && [ -d "$2" ]; then
    { contents "$1"; contents "$2"; } | LC_ALL=C sort -z | LC_ALL=C uniq -z -d | cut -z -d ' ' -f 3- |
      (cd "$1" && xargs -0 -r rm -f) && find "$1" -type d -empty -delete
  elif [ -f "$1" ] && [ -f "$2" ] && digest=$(sha256sum < "$1") && [ "$digest" = "$(sha256sum < "$2")" ]; then
    rm -f "$1"
  fi
}

# retire PATH [NEW-OUTPUT]: deletes what a step is known to have made. The rest may be the only copy of a user's files.
retire() {
  [ ! -L "$1" ] || rm "$1" || return
  is_there "$1" || return 0
  make_writable "$1" || return
  # The last run may have had another command, or another kind of node.
  for made in "$directory"/* "${2:-}" "${directory%/*}"/*/*; do subtract "$1" "$made" || return; done
  is_there "$1" || return 0
  # What comes back for every build, such as the libraries that another step installs, is kept once.
  number=1
  while target=$kept/$number/${output#./} && is_there "$kept/$number"; do
    diff -q -r --no-dereference "$1" "$target" > /dev/null 2>&1 && break
    number=$((number + 1))
  done
  mkdir -p "${target%/*}" && echo '*' > "$kept/.gitignore" && remove "$target" && mv -T "$1" "$target" &&
    printf '%s\n' "${output#./} had files that no build step is known to have made; they are now in $PWD/$target" >&2
}

# The lock keeps two runs from writing one output. A compiler's daemon does not inherit it.
exec 9< . && flock 9 || exit
# What an earlier run has left must not pass for the output of this one. It is aside already if that run was killed.
if is_there "$aside"; then retire "$output"; else ! is_there "$output" || mv -T "$output" "$aside"; fi || exit
trap : HUP INT PIPE TERM
(exec "$@") >&2 9<&-
status=$?
if [ "$status" != 0 ] || ! is_there "$output"; then
  trap '' HUP INT PIPE TERM
  ! is_there "$aside" || { remove "$output" && mv -T "$aside" "$output"; }
  exit $((status == 0 ? missing : status == missing ? 1 : status))
fi
trap - HUP INT PIPE TERM
retire "$aside" "$output" || exit

mkdir -p "$directory" && remove "$directory/.new" && cp -R -H --preserve=mode --reflink=auto "$output" "$directory/.new" &&
  sync -f "$directory" || exit
for former in "$directory"/*; do
  remove "$directory/.old" && { [ ! -e "$former" ] || mv "$former" "$directory/.old"; } || exit
done
mv "$directory/.new" "$place" && remove "$directory/.old"
