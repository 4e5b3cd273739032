#!/bin/sh
# stage-bundle FILE DIGEST WAIVED-STATUS [OPTION]…: has the installer check and write a release; nothing that runs changes.
# Standard input: a tar archive with the secrets at their paths. It is unpacked into memory.
bundle=$PWD/$1 digest=$2 waived=$3
shift 3
private=$(mktemp -d /run/imagegen-stage.XXXXXX) || exit
trap 'rm -rf "$private"' EXIT
trap 'exit 1' HUP PIPE TERM
tar -C "$private" --no-same-owner -xpf - || exit
imagegen-install stage --partial --release "$digest" --secrets "$private" --json "$bundle" "$@" && exit
status=$?
[ "$status" != "$waived" ] || exit "$status"
# A copy that was continued may be damaged, and a build may have replaced the file meanwhile.
imagegen-install verify --partial --release "$digest" "$bundle" >/dev/null 2>&1 || rm -f "$bundle"
exit "$status"
