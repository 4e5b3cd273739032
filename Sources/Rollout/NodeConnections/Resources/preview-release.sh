#!/bin/sh
# preview-release INSTALLER-BYTES KEYS [OPTION]…
# Prints what the installer plans for a release, then what it has against it. Nothing remains on the node.
# Standard input: an installer to use in place of the node's, unless its size is 0; then the beginning of the bundle.
# KEYS: public release keys, a line for each, for a machine that has none yet; or empty.
size=$1 keys=$2
shift 2
umask 077
private=$(mktemp -d /run/imagegen-preview.XXXXXX) || exit
trap 'rm -rf "$private"' EXIT
trap 'exit 1' HUP PIPE TERM

# Any of these may be mounted noexec or be full. The file loses its name at once, so even a killed run leaves nothing.
receive_installer() {
  head -c "$size" >"$private/installer" || return
  for directory in /run /tmp /var/tmp /var/lib /usr/local/bin; do
    file=$(mktemp -p "$directory" imagegen-install.XXXXXX 2>/dev/null) || continue
    chmod 700 "$file"
    exec 3<"$file"
    rm -f "$file"
    if [ -x /proc/self/fd/3 ] && cat "$private/installer" >/proc/self/fd/3; then return 0; fi
  done
  return 1
}

installer=imagegen-install
if [ "$size" != 0 ]; then
  receive_installer || exit
  installer=/proc/self/fd/3
fi
if [ -n "$keys" ]; then
  mkdir "$private/keys" && printf '%s\n' "$keys" | split --lines=1 --additional-suffix=.pub - "$private/keys/" || exit
  set -- --keys "$private/keys" "$@"
fi
cat >"$private/head" || exit
"$installer" plan --manifest "$private/head" --json "$@" 2>/dev/null
"$installer" check --manifest "$private/head" --json "$@" >/dev/null
