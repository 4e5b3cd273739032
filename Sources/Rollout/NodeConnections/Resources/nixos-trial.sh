#!/bin/sh
# A trial boot: the node boots a new system, and reboots into the previous one unless that is confirmed.
: "${state:?}" "${profile:?}"
# /nix is mounted before systemd starts, and stays on machines that erase their root at every boot.
trial=/nix/var/imagegen
trial_backup=/var/lib/imagegen/trial-secrets
# /etc/systemd/system is in the Nix store.
trial_units=/etc/systemd/system.control trial_unit=imagegen-trial.service

has_trial() { [ -e $trial/previous ]; }
is_rebooting() { [ -e "$state/rebooting" ]; }
boot_id() { cat /proc/sys/kernel/random/boot_id; }
is_on_trial() { has_trial && [ "$(cat $trial/boot)" != "$(boot_id)" ] && [ "$(running_system)" = "$(cat $trial/system)" ]; }

describe_trial() {
  ! is_on_trial || echo 'nixos.trial running'
  [ ! -e $trial/booted ] || echo "nixos.tried $(cat $trial/system)"
  ! is_rebooting || echo 'switch running'
}

is_in_memory() { stat -f -c %T "$1" | grep -qx -e tmpfs -e ramfs; }

can_count_down_after_boot() {
  [ -w ${trial_units%/*} ] && ! is_in_memory ${trial_units%/*} &&
    systemctl show --property=UnitPath --value | grep -qF $trial_units
}

# Without default dependencies it also runs on a system that ends up in emergency mode.
install_trial_unit() (
  umask 022
  mkdir -p $trial_units/sysinit.target.wants && ln -sf ../$trial_unit $trial_units/sysinit.target.wants/ &&
    printf '%s\n' '[Unit]' 'Description=Reboot into the previous system unless this one is confirmed' DefaultDependencies=no \
      IgnoreOnIsolate=yes Conflicts=shutdown.target '[Service]' "ExecStart=/bin/sh $trial/script after_boot" |
    replace $trial_units/$trial_unit
)

generations() { printf '%s\n' "$profile"-*-link | sed -En 's/.*-([0-9]+)-link$/\1/p' | sort -n; }

drop_trial_generations() {
  cancel_boot_once
  read -r chosen newest <$trial/generations
  # The garbage collector may have deleted it.
  nix-env -p "$profile" --switch-generation "$chosen" 2>/dev/null || return 0
  for generation in $(generations); do
    [ "$generation" -le "$newest" ] || nix-env -p "$profile" --delete-generations "$generation" 2>/dev/null
  done
  return 0
}

# `systemctl reboot` needs logind, and may bypass the boot loader by kexec or a soft reboot.
reboot_node() {
  touch "$state/rebooting" && systemctl start --no-block --job-mode=replace-irreversibly reboot.target && return
  rm -f "$state/rebooting"
  return 1
}

# record_trial SYSTEM SECONDS once|default UNIT…: `previous` comes last, as it says that the rest is there.
record_trial() (
  umask 077
  rm -rf $trial $trial_backup && mkdir $trial && mkdir -p $trial_backup && cp "$0" $trial/script || exit
  echo "$1" >$trial/system && echo "$2" >$trial/seconds && touch "$trial/$3" && boot_id >$trial/boot || exit
  shift 3
  for unit; do printf '%s\n' "$unit"; done >$trial/readers
  echo "$(readlink "$profile" | tr -cd 0-9) $(generations | tail -n 1)" >$trial/generations && sync -f $trial &&
    ln -sfn "$(running_system)" /nix/var/nix/gcroots/imagegen-previous && running_system | replace $trial/previous
)

# has_initrd_secrets SYSTEM: a boot loader only warns if it cannot append them to a system that is not its default. That system
# would wait at its console, where no countdown runs.
has_initrd_secrets() {
  [ -x "$1/append-initrd-secrets" ] || return 0
  said=$(umask 077 && "$1/append-initrd-secrets" "$state/initrd-secrets" 2>&1 9>&-)
  set -- $?
  rm -f "$state/initrd-secrets"
  [ "$1" != 0 ] || return 0
  echo "the new initrd lacks a secret ($(printf '%s\n' "$said" | tail -n 1)); put that file of boot.initrd.secrets" \
    'on the node, or deploy without --reboot first if activation creates it' >&2
  return 1
}

# make_initrd_key SYSTEM: see disk-unlock.nix.
make_initrd_key() {
  [ ! -x "$1/sw/bin/imagegen-initrd-host-key" ] || "$1/sw/bin/imagegen-initrd-host-key" 9>&- </dev/null ||
    { echo "the initrd's host key cannot be created; check that the directory of sshd's keys is writable" >&2; return 1; }
}

# Both systems become the newest generations, so that no `configurationLimit` above 1 leaves one out of the menu.
select_trial_system() {
  previous=$(cat $trial/previous)
  make_initrd_key "$1" || return
  [ -e $trial/once ] || { nix-env -p "$profile" --set "$previous" && make_default "$1"; return; }
  has_initrd_secrets "$1" && nix-env -p "$profile" --set "$1" && restore_default "$previous" && boot_once "$1"
}

# try_boot SYSTEM SECONDS once|default SECRETS UNIT…: the secrets come before the menu, as the initrd may have one of them.
try_boot() {
  next=$1 seconds=$2 how=$3 secrets=$4
  shift 4
  lock && undo && ! is_rebooting && record_trial "$next" "$seconds" "$how" "$@" || return
  if ! { { ! can_count_down_after_boot || install_trial_unit; } && place "$secrets" $trial_backup &&
    select_trial_system "$next" && prune_for "$next" && reboot_node; }; then
    leave_trial 2>/dev/null
    return 1
  fi
}

# What the unit runs. The network gets a minute on top.
after_boot() {
  if is_on_trial; then
    lock && touch $trial/booted && { [ -e "$state/deadline" ] || grant $(($(cat $trial/seconds) + 60)); } && countdown
  else
    until systemctl is-active --quiet sysinit.target; do sleep 1; done
    lock && { ! has_trial || leave_trial; }
  fi
}

# arrive SECONDS: `deploy` has reached the new system, and the time to confirm it begins.
arrive() { lock && is_on_trial && ! is_rebooting && touch $trial/booted && grant "$1" && start_countdown $trial/script; }

# continue_trial SYSTEM SECONDS SECRETS UNIT…: for the run after one that was killed.
continue_trial() {
  [ "$1" = "$(running_system)" ] || { echo 'another system is on trial' >&2; return 1; }
  arrive "$2" && place "$3" $trial_backup || return
  shift 3
  [ $# = 0 ] || systemctl try-restart --no-block -- "$@" 9>&-
}

end_trial() {
  rm -f $trial/previous && sync -f $trial
  rm -rf $trial/script $trial_backup /nix/var/nix/gcroots/imagegen-previous
  rm -f $trial_units/$trial_unit $trial_units/sysinit.target.wants/$trial_unit
}

leave_trial() {
  # A system that cannot mount /boot or /var leaves the rest to the previous one, which is still the default.
  if is_on_trial && ! systemctl is-active --quiet local-fs.target && rm $trial/once 2>/dev/null; then reboot_node; return; fi
  [ ! -d $trial_backup ] || place $trial_backup
  drop_trial_generations
  if ! restore_default "$(cat $trial/previous)"; then
    is_on_trial && rm $trial/once 2>/dev/null && reboot_node
  elif is_on_trial; then
    prune_for "$(cat $trial/previous)"
    touch "$state/rebooting" && end_trial
    reboot_node
  else
    restore_links
    [ "$(cat $trial/boot)" = "$(boot_id)" ] || restart_readers $trial/readers
    end_trial
  fi
}
