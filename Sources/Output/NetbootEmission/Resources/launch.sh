# shellcheck shell=sh
# The lines above set what the profile decides:
#   firmwares  CODE:VARIABLES for each place where a distribution keeps UEFI firmware; empty for BIOS
#   devices    what QEMU gets besides disks and cards
#   disks      FILE:DEVICE for each disk; the first one is booted
#   cards      PORT:MAC for each network card
set -euf
: "${node:?}" "${memory:?}" "${processors:?}" "${system:?}" "${machine:?}" "${firmwares?}" "${devices:?}" "${disks:?}" "${cards?}"

state=. disk='' dry='' create=''
accel=tcg cpu=max
first=disk
group=230.0.0.1 local=127.0.0.1
serial=mon:stdio
code='' vars=''

usage() {
  cat <<'END'
usage: launch [OPTION]... [-- QEMU-ARGUMENT...]

  --state DIR            folder of disk and firmware variables (default: the current one)
  --disk FILE            the disk, qcow2 (default: NODE.qcow2 in the state folder)
  --create               make the disks first where they are not there yet
  --boot disk|network    what comes first; the other comes next (default: disk)
  --accel tcg|kvm        emulate, or use the host's processor (default: tcg)
  --group ADDRESS        multicast group of the nodes' networks (default: 230.0.0.1)
  --localaddr ADDRESS    host address the group is joined on, or '' for the default route's
                         (default: 127.0.0.1: nothing leaves this host)
  --serial CHARDEV       where the console is, as QEMU's -serial (default: mon:stdio)
END
  [ -z "$firmwares" ] || cat <<'END'
  --firmware-code FILE   UEFI code (default: the distribution's)
  --firmware-vars FILE   template of its variables
END
  cat <<'END'
  --dry-run              print the words of QEMU's command line, one a line
  --help                 show this text
END
}

wrong() { echo "launch: $1" >&2; usage >&2; exit 2; }
fail() { echo "launch: $1" >&2; exit 3; }
# A comma ends a value of QEMU's; two stand for one.
quoted() { printf '%s' "$1" | sed 's/,/,,/g'; }

while [ $# -gt 0 ]; do
  case $1 in
    --help) usage; exit 0 ;;
    --dry-run) dry=yes; shift; continue ;;
    --create) create=yes; shift; continue ;;
    --) shift; break ;;
    --*) [ $# -ge 2 ] || wrong "$1 needs a value, or there is no such option" ;;
    *) wrong "unknown argument $1" ;;
  esac
  case $1 in --firmware-code | --firmware-vars) [ -n "$firmwares" ] || wrong "$1 is for UEFI, and $node boots with BIOS" ;; esac
  case $1 in
    --state) state=$2 ;;
    --disk) disk=$2 ;;
    --boot) first=$2 ;;
    --accel) accel=$2 ;;
    --group) group=$2 ;;
    --localaddr) local=$2 ;;
    --serial) serial=$2 ;;
    --firmware-code) code=$2 ;;
    --firmware-vars) vars=$2 ;;
    *) wrong "there is no option $1" ;;
  esac
  shift 2
done

# KVM only when asked for: a device node does not say that a guest survives it.
case $accel in
  tcg) accel=tcg,thread=multi ;;
  kvm) cpu=host ;;
  *) wrong "--accel is tcg or kvm" ;;
esac
case $first in
  disk) disk_order=0 ;;
  network) disk_order=99 ;;
  *) wrong "--boot is disk or network" ;;
esac
disk=${disk:-$state/${disks%%:*}}
if [ -z "$dry" ]; then
  command -v "$system" >/dev/null || fail "$system is not installed"
  if [ -n "$create" ] && [ ! -e "$disk" ]; then
    mkdir -p "$state"
    "${0%/*}/create-disk" --state "$state" || exit
  fi
  [ -e "$disk" ] || fail "there is no $disk; make it with --create, or name one by --disk"
fi

# The caller's own arguments for QEMU are moved to the end, once everything else is behind them.
given=$#
set -- "$@" "$system" -name "$node" -machine "$machine" -accel "$accel" -cpu "$cpu" \
  -smp "$processors" -m "$memory" -nodefaults -display none -serial "$serial"

if [ -n "$firmwares" ]; then
  for pair in $firmwares; do
    if [ -z "$code" ] && [ -r "${pair%%:*}" ] && [ -r "${pair##*:}" ]; then
      code=${pair%%:*} vars=${vars:-${pair##*:}}
    fi
  done
  if [ -z "$code" ] || [ -z "$vars" ]; then
    fail "no UEFI firmware is installed; name one by --firmware-code and --firmware-vars"
  fi
  # The machine gets its own copy of the variables.
  [ -n "$dry" ] || [ -e "$state/$node.vars.fd" ] || cp "$vars" "$state/$node.vars.fd"
  set -- "$@" -drive "if=pflash,format=raw,readonly=on,file=$(quoted "$code")" \
    -drive "if=pflash,format=raw,file=$(quoted "$state/$node.vars.fd")"
fi

for device in $devices; do set -- "$@" -device "$device"; done

index=0
for pair in $disks; do
  file=$state/${pair%%:*} device=${pair#*:}
  if [ $index = 0 ]; then file=$disk device=$device,bootindex=$disk_order; fi
  set -- "$@" -drive "if=none,id=disk$index,format=qcow2,file=$(quoted "$file")" -device "$device"
  index=$((index + 1))
done

index=0
for pair in $cards; do
  set -- "$@" -netdev "socket,id=net$index,mcast=$group:${pair%%:*}${local:+,localaddr=$local}" \
    -device "virtio-net-pci,netdev=net$index,mac=${pair#*:},bootindex=$((index + 1))"
  index=$((index + 1))
done

while [ "$given" -gt 0 ]; do
  set -- "$@" "$1"
  shift
  given=$((given - 1))
done

if [ -n "$dry" ]; then
  printf '%s\n' "$@"
else
  exec "$@"
fi
