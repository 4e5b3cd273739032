#!/bin/sh
# stage-bundle FILE DIGEST [OPTION]…: has the installer check and write a release; nothing that runs changes.
# Standard input: a tar archive with the secrets at their paths. It is unpacked into memory.
bundle=$PWD/$1 digest=$2
shift 2
# A copy that was continued may be damaged, and a build may have replaced the file meanwhile.
found=$(imagegen-install verify --partial --json "$bundle") || { status=$?; rm -f "$bundle"; exit $status; }
case $found in
  *"$digest"*) ;;
  *) rm -f "$bundle"; echo 'the bundle was built again during the rollout' >&2; exit 1 ;;
esac
private=$(mktemp -d /run/imagegen-stage.XXXXXX) || exit
trap 'rm -rf "$private"' EXIT
trap 'exit 1' HUP PIPE TERM
mkdir "$private/secrets" && tar -C "$private/secrets" --no-same-owner -xpf - &&
  imagegen-install stage --partial --secrets "$private/secrets" --json "$bundle" "$@"
