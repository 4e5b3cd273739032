#!/bin/sh
# describe-node REMOVAL-MARKER HISTORY COMPARES-FILES [--secret PATH | --certificate PATH]… [SERVICE:UNIT]…
# Prints lines of `KEY VALUE`, and changes nothing. Files are named by their number, as paths may contain spaces.
# COMPARES-FILES: `yes` to compare the node's files with the signed release.
# unit-states.sh and describe-arrays.sh come before this script. The nixos-*.sh follow it, and describe the services.
# A line `unreadable REASON` says that a part of the answer is missing, and not that the node lacks that part.
file() {
  [ -f "$2" ] || return 0
  if value=$($3 <"$2"); then printf '%s %s\n' "$1" "$value"; else printf 'unreadable cannot read %s\n' "$2"; fi
}

# print_lines KEY TEXT: prints each line of the text that is not empty, without starting a process.
print_lines() {
  set -f
  IFS='
'
  for line in $2; do printf '%s %s\n' "$1" "$line"; done
  unset IFS
  set +f
}

# ask VERB: prints the answer of the installer, then its status and its log. borrow-installer.sh may have brought another one.
ask() {
  log=$({ said=$("${program:-imagegen-install}" "$1" --json); status=$?; [ -z "$said" ] || printf '%s %s\n' "$1" "$said" >&5; } 2>&1
    exit "$status")
  echo "$1.log exit status $?"
  print_lines "$1.log" "$log"
} 5>&1

if installed=$(command -v imagegen-install); then
  file installer "$installed" sha256sum
  echo "installer.version $(imagegen-install --version 2>/dev/null)"
fi
is_read=
if [ -n "$installed${program-}" ]; then
  answer=$(ask status)
  case $answer in 'status {'*) is_read=yes ;; esac
  printf '%s\n' "$answer"
  if [ "$3" = yes ]; then
    date '+attest.time %s%N'
    ask attest
  fi
fi
[ ! -L /etc/imagegen/current ] || echo 'release linked'
echo "architecture $(uname -m)"
echo "hostname $(grep -m 1 '^[^#]' /etc/hostname 2>/dev/null || uname -n)"
# shellcheck source=/dev/null
(. /etc/os-release && echo "system $ID $VERSION_ID")
file boot /proc/sys/kernel/random/boot_id cat
file identity /etc/imagegen/node cat
file removed "$1" true
[ ! -f "$2" ] || { sed 's/^/history /' "$2" && echo; } || printf '\nunreadable cannot read %s\n' "$2"
restored=/var/lib/imagegen/restored-history
[ ! -f $restored ] || { sed 's/^/restored /' $restored && echo; } || printf '\nunreadable cannot read %s\n' $restored
file reboot /run/reboot-required true
if units=$(failing_units); then
  printf '%s\n' "$units" | sed 's/^/units /'
elif [ -d /run/systemd/system ]; then
  echo 'unreadable systemd does not list its units'
fi
describe_arrays
# places KEY TABLE. An automount point only stands in for its file system.
places() {
  sed -En '/^[^ ]+ [^ ]+ autofs /d; s/^\s*[^#[:space:]]\S*\s+(\/\S*).*/'"$1"' \1/; T; s/\\040/ /g; p' "$2" || echo "unreadable cannot read $2"
}
places mounted /proc/self/mounts
[ ! -e /etc/fstab ] || places fstab /etc/fstab
if [ -e /etc/ufw/ufw.conf ] && grep -qsi '^ENABLED=.\?yes' /etc/ufw/ufw.conf; then
  for tables in iptables ip6tables; do
    [ $tables = iptables ] || [ -e /proc/net/if_inet6 ] || continue
    if rules=$(PATH=$PATH:/usr/sbin "$tables" -w 5 -S 2>&1); then
      printf '%s\n' "$rules" | sed -nE "s/^-. (INPUT|ufw6?-user-input)/$tables &/p"
    elif [ -x /usr/sbin/ufw ]; then
      # A package that was removed leaves its settings behind, so those alone do not count.
      printf 'ufw.fault %s -S fails: %s\n' $tables "$(printf '%s\n' "$rules" | head -n 1)"
    fi
  done
fi
# The kernel's own tables, as a host may lack ip(8).
sed -n '/|--/h; /32 host LOCAL/{g;s/.* /address /p}' /proc/net/fib_trie
[ ! -e /proc/net/if_inet6 ] || sed 's/ .*//; s/..../:&/g; s/^:/address /' /proc/net/if_inet6
# Files with which netplan or ifupdown configure an interface.
for directory in /etc/netplan /run/netplan /lib/netplan; do
  [ ! -d $directory ] || print_lines network "$(grep -lsE '^[^#]*\b(ethernets|bonds|bridges|vlans)"?:' $directory/*.yaml)"
done
[ ! -x /sbin/ifup ] ||
  print_lines network "$(grep -lsE '^\s*iface\s.*\s(static|dhcp|auto)\b' /etc/network/interfaces /etc/network/interfaces.d/*)"
# What the scheduled jobs save. Only a job has a timer of the same name.
for timer in /etc/systemd/system/*.timer; do
  job=${timer%.timer}.service
  [ -f "$job" ] || continue
  while IFS= read -r line; do
    case $line in Environment=DIRECTORIES=* | 'Environment="DIRECTORIES='* | Environment=SKIP=* | 'Environment="SKIP='*)
      printf 'backup %s:%s\n' "$job" "$line" ;;
    esac
  done <"$job" || echo "unreadable cannot read $job"
done
for hold in /etc/systemd/system.control/*.d/imagegen-one-way.conf; do
  [ ! -e "$hold" ] || sed -n 's/^X-OneWay=/hold &/p' "$hold" || echo "unreadable cannot read $hold"
done

kernel=$(uname -r)
echo "kernel $kernel"
printf 'kernels '
for image in /boot/vmlinuz-*; do [ ! -f "$image" ] || printf '%s ' "${image#/boot/vmlinuz-}"; done
echo
# An update may keep the kernel's name. The header of an x86 image has the name, and the build as `uname -v` prints it.
header_has() { head -c 65536 "/boot/vmlinuz-$kernel" 2>/dev/null | grep -aqF -e "$1"; }
if [ -e "/boot/vmlinuz-$kernel" ] && header_has "$kernel (" && ! header_has "$(uname -v)"; then echo 'reboot kernel'; fi

shift 3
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
  { [ -L /etc/imagegen/current ] && [ -n "$is_read" ]; } && exit 0
  for unit; do set -- "$@" "${unit#*:}"; shift; done
  [ $# = 0 ] || systemctl is-active -- "$@" 2>/dev/null | for unit; do
    read -r state && case $state in active | reloading | refreshing) printf 'unmanaged %s\n' "$unit" ;; esac
  done
  exit 0
fi
set -- describe "$@"
