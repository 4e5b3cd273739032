# shellcheck shell=sh
# The line above sets disks: FILE:BYTES for each disk.
set -euf
: "${disks:?}"
state=.

usage() {
  cat <<'END'
usage: create-disk [--state DIR]

  --state DIR  folder that gets the disks (default: the current one)
  --help       show this text
END
}

while [ $# -gt 0 ]; do
  case $1 in
    --help) usage; exit 0 ;;
    --state)
      [ $# -ge 2 ] || { echo "create-disk: $1 needs a value" >&2; exit 2; }
      state=$2; shift 2 ;;
    *) echo "create-disk: unknown argument $1" >&2; usage >&2; exit 2 ;;
  esac
done

# All or none: two disks of different ages are not a mirror.
for disk in $disks; do
  if [ -e "$state/${disk%:*}" ]; then
    echo "create-disk: $state/${disk%:*} exists; remove it to start anew" >&2
    exit 3
  fi
done
command -v qemu-img >/dev/null || { echo "create-disk: qemu-img is not installed" >&2; exit 3; }
mkdir -p "$state"
# Sparse: they take room on this host only as the guest writes.
for disk in $disks; do qemu-img create -q -f qcow2 "$state/${disk%:*}" "${disk#*:}"; done
