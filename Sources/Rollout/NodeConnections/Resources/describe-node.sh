#!/bin/sh
# describe-node REMOVAL-MARKER HISTORY [--secret PATH | --certificate PATH]… [SERVICE:UNIT]…
# Prints lines of `KEY VALUE`, and changes nothing. Files are named by their number, as paths may contain spaces.
# unit-states.sh and describe-arrays.sh come before this script. The nixos-*.sh follow it, and describe the services.
file() { [ ! -f "$2" ] || echo "$1 $($3 <"$2")"; }

echo "switch $(systemctl show --property=SubState --value imagegen-deploy.service)"
if program=$(command -v imagegen-install); then
  file installer "$program" sha256sum
  echo "installer.version $(imagegen-install --version 2>/dev/null)"
  printf 'status %s\n' "$(imagegen-install status --json 2>/dev/null)"
  printf 'attest %s\n' "$(imagegen-install attest --json 2>/dev/null)"
fi
echo "architecture $(uname -m)"
echo "hostname $(grep -m 1 '^[^#]' /etc/hostname 2>/dev/null || uname -n)"
# shellcheck source=/dev/null
(. /etc/os-release && echo "system $ID $VERSION_ID")
file boot /proc/sys/kernel/random/boot_id cat
file identity /etc/imagegen/node cat
file removed "$1" true
[ ! -f "$2" ] || { sed 's/^/history /' "$2"; echo; }
file reboot /run/reboot-required true
failing_units | sed 's/^/units /'
describe_arrays

kernel=$(uname -r)
echo "kernel $kernel"
echo "kernels $(for image in /boot/vmlinuz-*; do [ ! -f "$image" ] || printf '%s ' "${image#/boot/vmlinuz-}"; done)"
# An update may keep the kernel's name. The header of an x86 image has the name, and the build as `uname -v` prints it.
header_has() { head -c 65536 "/boot/vmlinuz-$kernel" 2>/dev/null | grep -aqF -e "$1"; }
if header_has "$kernel (" && ! header_has "$(uname -v)"; then echo 'reboot kernel'; fi

shift 2
secrets=0 certificates=0
while :; do
  case ${1-} in
    --secret) file "secret.$secrets" "$2" sha256sum; secrets=$((secrets + 1)) ;;
    --certificate) file "certificate.$certificates" "$2" 'base64 -w 0'; certificates=$((certificates + 1)) ;;
    *) break ;;
  esac
  shift 2
done

if [ ! -e /etc/NIXOS ]; then
  [ -L /etc/imagegen/current ] || for unit; do
    ! systemctl is-active --quiet "${unit#*:}" || printf 'unmanaged %s\n' "${unit#*:}"
  done
  exit 0
fi
set -- describe "$@"
