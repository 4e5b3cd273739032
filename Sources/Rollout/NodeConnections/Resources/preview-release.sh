#!/bin/sh
# preview-release KEYS [OPTION]…: follows borrow-installer.sh.
# Prints what the installer plans for a release, then what it has against it. Standard input: the beginning of the bundle.
# KEYS: public release keys, a line for each, for a machine that has none yet; or empty.
keys=$1
shift
if [ -n "$keys" ]; then
  make_private_directory || exit
  mkdir "${private:?}/keys" && printf '%s\n' "$keys" | split --lines=1 --additional-suffix=.pub - "$private/keys/" || exit
  set -- --keys "$private/keys" "$@"
fi
installer plan --check --manifest - --json "$@"
