#!/bin/sh
# The systems of a NixOS node: which it has, and which it boots.
#
# This file and the other nixos-*.sh are one script, which travels with each command. So it works on any system that the node
# runs, also on one that is being left, and needs only programs that every NixOS has.
profile=/nix/var/nix/profiles/system
# What ends with this boot.
state=/run/imagegen-system
# `SYSTEM [VERSION SEQUENCE]` for the confirmed system and those before it, the latest first. Each has a garbage collector root.
systems=/var/lib/imagegen/systems roots=/nix/var/nix/gcroots/imagegen-kept
# The highest sequence that was ever confirmed.
floor=/var/lib/imagegen/floor

# say LEVEL STATE UNIT ANSWER: a line in the form of the installer's log.
say() {
  set -- "$1" "$2" "$(json_text "$3")" "$(json_text "$4")"
  printf '{"level":"%s","message":"%s","subject":"%s","answer":"%s"}\n' "$1" "$2 $3 ($4)" "$3" "$4" >&2
}
json_text() { printf %s "$1" | tr -c ' -~' '?' | sed 's/["\\]/\\&/g'; }

uptime_seconds() { cut -d . -f 1 /proc/uptime; }
running_system() { readlink -f /run/current-system; }
lock() { (umask 077 && mkdir -p $state) && exec 9>$state/lock && flock "$@" 9; }

# Before the first confirmation, the generations up to the default one stand in for the list.
kept_systems() {
  cat $systems 2>/dev/null || printf '%s\n' "$profile"-*-link | sort -rV |
    sed -n "/$(basename "$(readlink $profile)")\$/,\$p" | head -n 4 | xargs -r readlink -f
}

# boot_changes SYSTEM: its parts that differ from what has booted, and take effect only at a boot.
boot_changes() {
  for part in kernel initrd kernel-modules; do
    [ ! -e "$1/$part" ] || [ "$(readlink -f /run/booted-system/$part)" = "$(readlink -f "$1/$part")" ] || echo "reboot $part"
  done
  [ ! -e "$1/kernel-params" ] || cmp -s /run/booted-system/kernel-params "$1/kernel-params" || echo 'reboot kernel-params'
}

# directories KEY SYSTEM: what its services write to, with a directory for each instance that has one.
directories() {
  # A masked unit is not a file, and neither is a link that leads nowhere.
  written=$(find -L "$2/etc/systemd/system/" -maxdepth 1 -name '*.service' -type f \
    -exec sed -En 's/%i$/*/; s/^(StateDirectory|ReadWritePaths)=//p' {} +) && (
    cd /var/lib || exit
    for name in $written; do
      case $name in /*) printf '%s\n' "$1 $name" ;; [!-]*) printf '%s\n' "$1 /var/lib/$name" ;; esac
    done
  ) || echo "unreadable cannot list the data directories in $2/etc/systemd/system"
}

# describe SERVICE:UNIT…: lines for `NodeStatus`.
describe() {
  describe_trial
  echo "nixos.floor $(cat $floor 2>/dev/null)"
  kept_systems | while read -r system label; do [ ! -e "$system" ] || echo "nixos.kept $system $label"; done
  echo "nixos $(running_system)"
  echo "nixos.default $(readlink -f $profile)"
  ! is_unconfirmed || echo "nixos.unconfirmed $(seconds_left)"
  boot_changes /run/current-system
  directories nixos.directory /run/current-system
  describe_host_key
  describe_esps /run/current-system /run/current-system
  describe_lease
  describe_hold
  describe_units "$@"
}

has_system() { [ -x "$1/bin/switch-to-configuration" ] && nix-store --check-validity "$1" 2>/dev/null; }

# may_have_unit SYSTEM UNIT: what a generator will make is not known.
may_have_unit() {
  set -- "$1/etc/systemd/system" "$2"
  [ -e "$1/$2" ] || [ -e "$1/${2%%@*}@.${2##*.}" ] || is_loaded "$2" || [ -n "$(ls "$1-generators/" 2>/dev/null)" ]
}

# fixtures LABEL SYSTEM: what a switch must not change. nixos-version comes second: it is a label that users may set.
fixtures() {
  for name in switch-inhibitors init-interface-version; do
    [ ! -f "$2/$name" ] || echo "$1.$name $(base64 -w 0 "$2/$name")"
  done
  sed -n "s/^VERSION_ID=/$1.release /p" "$2/etc/os-release" 2>/dev/null | tr -d '"' | grep . ||
    grep -Eso '^[0-9]{2}\.(05|11)' "$2/nixos-version" | sed "s/^/$1.release /"
}

# mounts SYSTEM: each of its mounts, with all that is said of it after the mount point.
mounts() {
  grep -sv '^[[:space:]]*#' "$1/etc/fstab" | while read -r what where rest; do [ -z "$where" ] || printf '%s\n' "$where $what $rest"; done
  for unit in "$1"/etc/systemd/system/*.mount; do
    [ ! -f "$unit" ] || printf '%s %s\n' "$(sed -n 's/^Where=//p' "$unit" | tail -n 1)" "$(grep -E '^(What|Type|Options)=' "$unit" | tr '\n' ' ')"
  done
}

# Also if a program cannot tell. Only a system with ZFS has its program.
may_have_locked_disks() {
  formats=$(lsblk --raw --noheadings --output FSTYPE 2>/dev/null) || return 0
  keys=
  ! command -v zfs >/dev/null || keys=$(zfs get -H -o value keylocation 2>/dev/null) || return 0
  printf '%s\n' "$formats" "$keys" | grep -qx -e crypto_LUKS -e prompt
}

# describe_file SYSTEM PATH: says if the switch would replace something that no system has put there.
describe_file() {
  [ -e "$2" ] || return 0
  case $(readlink "$2") in /etc/static/* | /etc/imagegen/* | /nix/store/*) return ;; esac
  if cmp -s "$2" "/run/current-system$2" || cmp -s "$2" "$1$2"; then return; fi
  if [ -e "/run/current-system$2" ]; then printf 'file.edited %s\n' "$2"; else printf 'file.foreign %s\n' "$2"; fi
}

# save_files PATH…: keeps copies of files that the switch replaces.
save_files() { for file; do cp -a -T --backup=numbered "$file" "$file.before-imagegen" || return; done; }

# wanted_units SYSTEM: prints the units that its targets start.
wanted_units() {
  for link in "$1"/etc/systemd/system/*.target.wants/* "$1"/etc/systemd/system/*.target.requires/*; do
    [ ! -e "$link" ] || printf '%s\n' "${link##*/}"
  done
}

# changed_versions SYSTEM: prints what Nix says about each package that differs from the running system's.
changed_versions() {
  if closures=$(NO_COLOR=1 timeout 60 nix --extra-experimental-features nix-command store diff-closures \
    "$(running_system)" "$1" 2>/dev/null </dev/null); then
    printf '%s\n' "$closures" | sed 's/^/package /'
  else
    echo 'packages unknown'
  fi
}

# preview SYSTEM [UNIT | PATH]…: lines for `SystemPreview`; none if the node does not have the system.
preview() {
  system=$1
  shift
  has_system "$system" || return 0
  fixtures now /run/current-system
  fixtures next "$system"
  directories directory "$system"
  boot_changes "$system"
  { mounts /run/current-system | sort -u; mounts "$system" | sort -u; } | sort | uniq -u | sed -n 's/^\([^ ]\+\) .*/mounts \1/p'
  ! may_have_locked_disks || echo 'disks locked'
  preview_identity "$system"
  preview_tasks "$system"
  sed 's/:.*//; s/^/account /' /etc/passwd
  describe_esps /run/current-system "$system"
  describe_boot_disks "$system"
  # The dry run is silent about new units, and says nothing of a boot.
  wanted_units "$system" | grep -v -x -F "$(wanted_units /run/current-system)" | sed 's/^/adds /'
  wanted_units /run/current-system | grep -v -x -F "$(wanted_units "$system")" | sed 's/^/ends /'
  changed_versions "$system"
  ! can_boot_once || echo 'boots once'
  ! can_count_down_after_boot || echo 'counts down'
  if is_in_memory /etc && ! grep -q -F /nix/var/imagegen-holds /run/current-system/activate; then echo 'holds lost'; fi
  for item; do
    case $item in
      /*) describe_file "$system" "$item" ;;
      *) may_have_unit "$system" "$item" || printf 'lacks %s\n' "$item" ;;
    esac
  done
  # NixOS does not wait for its own lock, so a plan could make another operator's switch fail.
  said=$(lock --wait 20 && timeout 120 "$system/bin/switch-to-configuration" dry-activate 2>&1 9>&- </dev/null)
  echo "status $?"
  printf '%s\n' "$said" | sed 's/^/said /'
}

# keep SYSTEM: protects it from the garbage collector until it is confirmed.
keep() {
  has_system "$1" || { echo "$1 is not in the node's Nix store" >&2; return 1; }
  ln -sfn "$1" /nix/var/nix/gcroots/imagegen
}

# make_default SYSTEM [VARIABLE=VALUE]. The last line of a failure only says that the boot loader has failed.
make_default() {
  said=$({ nix-env -p $profile --set "$1" && timeout 500 env ${2:+"$2"} "$1/bin/switch-to-configuration" boot; } 2>&1) ||
    { printf '%s\n' "$said" | tail -n 2 | paste -s -d ' ' >&2; return 1; }
} 9>&-

# No check may bar the way back.
restore_default() { make_default "$1" NIXOS_NO_CHECK=1; }

replace() { cat >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1"; }

# remember EARLIER SYSTEM [VERSION SEQUENCE]: puts a system before the lines of the earlier ones, and raises the floor.
remember() (
  earlier=$1
  shift
  umask 022
  mkdir -p ${systems%/*} $roots || exit
  [ "${3-0}" -le "$(cat $floor 2>/dev/null || echo 0)" ] || echo "$3" | replace $floor || exit
  { echo "$*"; echo "$earlier" | grep -vxF -e "$*" -e "$1" -e '' | head -n 3; } | replace $systems || exit
  while read -r system _; do ln -sfn "$system" "$roots/${system##*/}" || exit; done <$systems
  for root in "$roots"/*; do grep -qF "${root##*/}" $systems || rm -f "$root"; done
)
