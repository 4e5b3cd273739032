#!/bin/sh
# borrow-installer BYTES: defines `installer` and `make_private_directory` for the script that follows. Nothing remains on the node.
# Standard input: an installer to use in place of the node's, unless its size is 0.
size=$1
shift
umask 077
private=
trap '[ -z "$private" ] || rm -rf "$private"' EXIT
trap 'exit 1' HUP PIPE TERM

# Creates the directory `$private`, unless it exists.
make_private_directory() { [ -n "$private" ] || private=$(mktemp -d /run/imagegen-preview.XXXXXX); }

# Any of these may be mounted noexec or be full. The file loses its name at once, so even a killed run leaves nothing.
receive_installer() {
  make_private_directory && head -c "$size" >"$private/installer" || return
  for directory in /run /tmp /var/tmp /var/lib /usr/local/bin; do
    file=$(mktemp -p "$directory" imagegen-install.XXXXXX 2>/dev/null) || continue
    chmod 700 "$file"
    exec 3<"$file"
    rm -f "$file"
    if [ -x /proc/self/fd/3 ] && cat "$private/installer" >/proc/self/fd/3; then return 0; fi
  done
  return 1
}

program=imagegen-install
if [ "$size" != 0 ]; then
  receive_installer || exit
  program=/proc/self/fd/3
fi
installer() { "$program" "$@"; }
