#!/bin/sh
# Switching, confirming and going back.
#
# A new system is activated with `test` and becomes the boot default only when it is confirmed. Until then a reboot returns to
# the previous one, so the state can be in /run.
: "${state:?}" "${profile:?}"

is_unconfirmed() { [ -e "$state/previous" ] || has_trial; }
grant() { echo $(($(uptime_seconds) + $1)) | replace "$state/deadline"; }
seconds_left() { echo $(($(cat "$state/deadline" 2>/dev/null || echo 0) - $(uptime_seconds))); }

# place DIRECTORY [BACKUP]: puts its files at their paths. A file that is replaced keeps its owner. A new one gets
# that of the running system's rules, as a switch applies these only if they have changed.
place() {
  (cd "$1" && find . -type f) | while IFS= read -r path; do
    path=${path#.}
    ! cmp -s "$1$path" "$path" || continue
    (umask 022 && mkdir -p "${path%/*}/") && cp -p "$1$path" "$path.imagegen-new" || exit
    is_new=yes
    if [ -e "$path" ]; then
      is_new=
      chown --reference="$path" "$path.imagegen-new" || exit
      [ -z "${2-}" ] || { mkdir -p "$2${path%/*}" && cp -p "$path" "$2$path"; } || exit
    fi
    sync "$path.imagegen-new" && mv -f "$path.imagegen-new" "$path" || exit
    # A faulty rule must not keep out the system that mends it.
    [ -z "$is_new" ] || systemd-tmpfiles --create --prefix="$path" 9>&- </dev/null || echo "$path may lack its owner" >&2
  done
}

# restart_readers FILE: units that read a secret which has changed.
restart_readers() { xargs -r -d '\n' systemctl try-restart --no-block -- <"$1" 9>&-; }

running_sshds() { timeout 5 systemctl list-units --plain --no-legend --state=active 'ssh.*' 'sshd.*' 2>/dev/null | cut -d ' ' -f 1; }
is_in_emergency() { timeout 5 systemctl is-active --quiet emergency.target emergency.service rescue.target; }
is_cut_off() { is_in_emergency || { [ -s "$state/sshds" ] && [ -z "$(running_sshds)" ]; }; }

# stays TEST: whether it holds for ten seconds.
stays() { for _ in 1 2 3 4 5 6 7 8 9 10; do "$1" && sleep 1 || return; done; }

# The last way back. The previous system is still the boot default, and the state ends with this boot, so it happens once.
reboot_back() {
  echo 'nobody could reach this node, so it reboots into the previous system' >&2
  sync
  reboot_node || systemctl reboot --force
}

undo() {
  ! has_trial || { leave_trial; return; }
  [ -e "$state/previous" ] || return 0
  # The new system may lack a program, or have a broken one.
  PATH=$(cat "$state/previous")/sw/bin:$PATH
  place "$state/backup"
  end_delays
  if ! reactivate "$(cat "$state/previous")"; then
    echo 'the previous system cannot be activated' >&2
    ! stays is_cut_off || reboot_back
    return 1
  fi
  ! stays is_in_emergency || { reboot_back; return 1; }
  restore_links
  restart_readers "$state/readers"
  rm -rf "$state/previous" "$state/backup"
}

revert() { lock && undo; }

# switch SYSTEM SECONDS PATIENCE LIMIT SECRETS UNIT…: see `activate` for the times. The units read a secret that changes.
switch() {
  system=$1 seconds=$2 patience=$3 limit=$4 secrets=$5
  shift 5
  lock && echo "$limit" >"$state/limit" || return
  ! is_on_trial || { continue_trial "$system" "$seconds" "$secrets" "$@"; return; }
  ! has_trial || leave_trial || return
  [ -e "$state/previous" ] || { rm -rf "$state/backup" "$state/readers" && mkdir "$state/backup" && running_sshds >"$state/sshds"; } || return
  for unit; do printf '%s\n' "$unit"; done >>"$state/readers"
  grant "$seconds"
  [ -e "$state/previous" ] || running_system >"$state/previous"
  replace "$state/script" <"$0" && start_countdown "$state/script" || { rm "$state/previous"; return 1; }
  if ! { place "$secrets" "$state/backup" && activate "$system" "$seconds" "$patience"; }; then
    # The statuses are those of imagegen-install for a rollback that has failed, and for one that has succeeded.
    undo || return 41
    echo 'the new system cannot be activated' >&2
    return 40
  fi
  restart_readers "$state/readers"
  grant "$seconds"
}

start_countdown() {
  systemd-run --quiet --collect --description='Return to the previous system unless the active one is confirmed' \
    --property=DefaultDependencies=no --property=IgnoreOnIsolate=yes /bin/sh "$1" countdown 9>&-
}

countdown() {
  while lock && is_unconfirmed && ! is_rebooting; do
    # Emergency mode also ends the switch, and no confirmation can come.
    if [ "$(seconds_left)" -le 0 ] || is_in_emergency; then undo; return; fi
    flock -u 9
    sleep 1
  done
}

# confirm SYSTEM STATUS [VERSION SEQUENCE]: keeps it, and makes it the system that the node boots. Ends with STATUS if another
# one runs.
confirm() {
  lock || return
  if [ "$(running_system)" != "$1" ] || is_rebooting; then echo 'the node has left the new system' >&2; return "$2"; fi
  ! has_trial || drop_trial_generations || return
  system=$1 default=$(readlink -f "$profile") earlier=$(kept_systems)
  shift 2
  # An administrator may have switched by hand.
  case $earlier in *"$default"*) ;; *) earlier=$(echo "$default" && echo "$earlier") ;; esac
  # A full /boot shows only now.
  if ! { make_default "$system" && remember "$earlier" "$system" "$@"; }; then
    restore_default "$default" 2>/dev/null
    return 1
  fi
  ! has_trial || end_trial
  rm -rf "$state/previous" "$state/backup" "$state/incomplete" /nix/var/nix/gcroots/imagegen
}
