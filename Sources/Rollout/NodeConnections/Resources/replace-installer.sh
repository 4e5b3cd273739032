#!/bin/sh
# replace-installer DIGEST: installs or replaces imagegen-install with standard input.
# On NixOS it takes precedence over the system's own, for rollouts alone.
target=$(command -v imagegen-install || echo /usr/local/bin/imagegen-install)
[ ! -e /etc/NIXOS ] || target=/var/lib/imagegen/bin/imagegen-install
umask 022
mkdir -p "${target%/*}" && new=$(mktemp "$target.XXXXXX") || exit
trap 'rm -f "$new"' EXIT
cat >"$new" && echo "$1  $new" | sha256sum --check --quiet >&2 &&
  chmod 755 "$new" && "$new" --version >/dev/null && sync "$new" && mv -f "$new" "$target"
