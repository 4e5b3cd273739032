/// What a NixOS node does in a rollout, as shell functions. They travel with each command, so they work on any system that
/// the node runs, also on one that is being left.
///
/// A new system is activated with `test` and becomes the boot default only when it is confirmed. Until then a reboot
/// returns to the previous one, so the state can be in /run.
enum NixOSScript {
  static let functions = #"""
    state=/run/imagegen-system
    profile=/nix/var/nix/profiles/system

    # ready SERVICE:UNIT. Status 3: the running system has no health check for the service.
    ready() {
      systemctl is-active --quiet "${1#*:}" || return
      imagegen-install health "${1%%:*}" --timeout 0 >/dev/null 2>&1
      case $? in 0 | 3 | 127) ;; *) return 1 ;; esac
    }

    # known SERVICE:UNIT: whether the running system has the unit.
    known() { [ "$(systemctl show --property=LoadState --value "${1#*:}")" != not-found ]; }

    uptime_seconds() { cut -d . -f 1 /proc/uptime; }

    describe() {
      echo "nixos $(readlink -f /run/current-system)"
      echo "nixos.default $(readlink -f $profile)"
      [ ! -e $state/previous ] || echo "nixos.unconfirmed $(($(cat $state/deadline) - $(uptime_seconds)))"
      for part in kernel initrd kernel-modules; do
        [ "$(readlink -f /run/booted-system/$part)" = "$(readlink -f /run/current-system/$part)" ] || echo "reboot $part"
      done
      for unit; do
        if known "$unit"; then ready "$unit"; echo "unit.${unit#*:} $?"; fi &
      done
      wait
    }

    # steady SECONDS SERVICE:UNIT…: waits until all are ready for five seconds without a break.
    steady() {
      end=$(($(uptime_seconds) + $1)) since='' breaks=0
      shift
      while :; do
        failed=
        for unit; do ! known "$unit" || ready "$unit" || failed="$failed ${unit#*:}"; done
        now=$(uptime_seconds)
        if [ -z "$failed" ]; then
          [ $((now - ${since:=$now})) -lt 5 ] || return 0
        else
          [ -z "$since" ] || breaks=$((breaks + 1))
          since=
          [ $breaks -lt 3 ] && [ "$now" -lt $end ] || { echo "not ready:$failed" >&2; return 1; }
        fi
        sleep 1
      done
    }

    lock() { (umask 077 && mkdir -p $state) && exec 9>$state/lock && flock 9; }

    # place DIRECTORY [BACKUP]: puts its files at their paths. A file that is replaced keeps its owner.
    place() {
      (cd "$1" && find . -type f) | while IFS= read -r path; do
        path=${path#.}
        ! cmp -s "$1$path" "$path" || continue
        (umask 022 && mkdir -p "${path%/*}/") && cp -p "$1$path" "$path.imagegen-new" || exit
        if [ -e "$path" ]; then
          chown --reference="$path" "$path.imagegen-new" || exit
          [ -z "${2-}" ] || { mkdir -p "$2${path%/*}" && cp -p "$path" "$2$path"; } || exit
        fi
        sync "$path.imagegen-new" && mv -f "$path.imagegen-new" "$path" || exit
      done
    }

    # activate SYSTEM. Status 4 says that some unit failed: whether that matters is for the health check to decide.
    activate() {
      timeout "$(cat $state/limit 2>/dev/null || echo 900)" "$1/bin/switch-to-configuration" test 9>&-
      case $? in 0 | 4) ;; *) return 1 ;; esac
      xargs -r -d '\n' systemctl try-restart --no-block <$state/readers 9>&-
    }

    undo() {
      [ -e $state/previous ] || return 0
      place $state/backup
      activate "$(cat $state/previous)" || return 41
      rm -rf $state/previous $state/backup
    }

    # switch SYSTEM SECONDS LIMIT SECRETS UNIT…: an activation may take LIMIT seconds, and the units read a secret that
    # changes. Statuses are those of imagegen-install.
    switch() {
      system=$1 seconds=$2 limit=$3 secrets=$4
      shift 4
      lock && echo "$limit" >$state/limit || return
      [ -e $state/previous ] || { rm -rf $state/backup $state/readers && mkdir $state/backup; } || return
      for unit; do printf '%s\n' "$unit"; done >>$state/readers
      echo $(($(uptime_seconds) + seconds)) >$state/deadline
      [ -e $state/previous ] || readlink -f /run/current-system >$state/previous
      cp "$0" $state/script.new && mv -f $state/script.new $state/script || return
      systemd-run --quiet --collect --description='Return to the previous system unless the active one is confirmed' \
        /bin/sh $state/script countdown 9>&- || { rm $state/previous; return 1; }
      place "$secrets" $state/backup && activate "$system" || { undo || return; return 40; }
      echo $(($(uptime_seconds) + seconds)) >$state/deadline
    }

    countdown() {
      while lock && [ -e $state/previous ]; do
        [ "$(uptime_seconds)" -lt "$(cat $state/deadline)" ] || { undo; return; }
        flock -u 9
        sleep 1
      done
    }

    make_default() { nix-env -p $profile --set "$1" && "$1/bin/switch-to-configuration" boot; } 9>&-

    # confirm SYSTEM: keeps it, and makes it the system that the node boots.
    confirm() {
      lock || return
      [ "$(readlink -f /run/current-system)" = "$1" ] || { echo 'the node has left the new system' >&2; return 29; }
      default=$(readlink -f $profile)
      # A full /boot shows only now.
      make_default "$1" || { make_default "$default" >/dev/null 2>&1; return 1; }
      rm -rf $state/previous $state/backup /nix/var/nix/gcroots/imagegen
    }

    revert() { lock && undo; }

    # keep SYSTEM: protects it from the garbage collector until it is confirmed.
    keep() {
      [ -x "$1/bin/switch-to-configuration" ] || { echo "$1 is not in the node's Nix store" >&2; return 1; }
      ln -sfn "$1" /nix/var/nix/gcroots/imagegen
    }

    """#
}
