#!/bin/sh
# Running `switch-to-configuration test`, which waits for every unit of multi-user.target, however long that takes.
: "${state:?}"

# Lines of `ID UNIT TYPE STATE`.
queued_jobs() { timeout 5 systemctl list-jobs --no-legend --plain --full 2>/dev/null | sed 's/^ *//; s/ *$//; s/  */ /g'; }
new_jobs() { queued_jobs | grep -vxF -e "$earlier_jobs"; }

is_scheduled() { timeout 5 systemctl show --property=TriggeredBy --value -- "$1" | grep -q '\.timer'; }

# The units that the activation waits for. What a timer has started meanwhile is not one of them.
starting_units() {
  new_jobs | sed -En 's/^[0-9]+ ([^ ]+) (start|reload) running$/\1/p' | while read -r unit; do
    is_scheduled "$unit" || printf '%s\n' "$unit"
  done
}

# leaves_links SYSTEM: whether an earlier version has generated it. A node of a user's own flake has no release keys.
leaves_links() { [ -d /etc/imagegen/keys.d ] && ! prunes_itself "$1"; }
prune_for() { ! leaves_links "$1" || prune_links "$1"; }

# After a change that was given up, NixOS may see no reason to run systemd-tmpfiles.
restore_links() {
  [ ! -e "${links_record:?}" ] || { prune_links /run/current-system &&
    grep -hE "^'?(d|L\\+)'? " /run/current-system/etc/tmpfiles.d/*.conf | systemd-tmpfiles --create -; }
}

# launch SYSTEM [VARIABLE=VALUE]. `timeout` gives it a process group. Its messages go to the journal through a file.
launch() {
  earlier_jobs=$(queued_jobs) began=$(uptime_seconds)
  : >"$state/messages"
  timeout --kill-after=5 "$(cat "$state/limit" 2>/dev/null || echo 900)" env ${2:+"$2"} "$1/bin/switch-to-configuration" test \
    9>&- 2>>"$state/messages" &
  process=$!
  tail --lines=+1 --follow --sleep-interval=0.1 --pid=$process "$state/messages" >&2 9>&- &
  follower=$!
}

# Returns the activation's status, once its last message is in the journal.
await_activation() {
  wait "$process" 2>/dev/null
  set -- $?
  wait "$follower"
  return "$1"
}

# Prints why the activation has ended with status 4, as lines for `UnitStates`: the users whose own units have failed, and
# whether a job of the system has.
describe_failures() {
  sed -n -e 's/^warning: user activation for \(.*\) failed$/FailedUser=\1/p' -e '/ user unit \| nixos-activation\.service/d' \
    -e 's/^Failed to \(start\|stop\|restart\|reload\) .*/FailedJob=yes/p' "$state/messages"
}

# Waits a second for its end.
is_activating() {
  for _ in 1 2 3 4 5; do sleep 0.2 && kill -0 "$process" 2>/dev/null || return; done
}

# Its lock is free once all of its processes have gone.
end_activation() {
  kill -s KILL -- "-$process" 2>/dev/null
  await_activation
  flock --wait 10 /run/nixos/switch-to-configuration.lock true 2>/dev/null
  return 0
}

# The previous system would wait for the same jobs. A job that a timer has queued stays, or its run would be lost.
give_up() {
  late=$(starting_units) elapsed=$(($(uptime_seconds) - began))
  end_activation
  new_jobs | sed -En 's/^([0-9]+ [^ ]+) start waiting$/\1/p' | while read -r job unit; do
    is_scheduled "$unit" || echo "$job"
  done | xargs -r systemctl cancel 2>/dev/null
  [ -n "$late" ] || say ERROR 'the activation has not ended:' imagegen-deploy.service "still running after $elapsed s"
  [ -z "$late" ] || printf '%s\n' "$late" | while read -r unit; do
    say ERROR 'the activation has not ended:' "$unit" "still starting after $elapsed s"
    case $unit in *.service) systemctl stop --no-block -- "$unit" ;; esac
  done
  return 1
}

# activate SYSTEM SECONDS strict|patient: gives up SECONDS after the last unit has stopped. A patient one goes on, up to the
# limit, while `deploy` reaches the node: ending a migration half way may do more harm than waiting for it.
activate() {
  rm -f "$state/incomplete"
  prune_for "$1" || return
  launch "$1"
  told=
  while is_activating; do
    if new_jobs | grep -Eq ' (stop|restart) running$' || { [ "$3" = patient ] && rm "${0%/*}/watched" 2>/dev/null; }; then
      grant "$2"
    fi
    [ "$(seconds_left)" -gt 0 ] || { give_up; return; }
    first=$(starting_units | head -n 1)
    [ -z "$first" ] || [ "$first" = "$told" ] || say INFO 'waiting for' "$first" 'it is starting'
    told=$first
  done
  await_activation
  # 4: some unit has failed, perhaps one that failed before. `deploy` compares them, and demands such a cause.
  case $? in 0) ;; 4) describe_failures >"$state/incomplete" ;; 124 | 137) give_up ;; *) return 1 ;; esac
}

# reactivate SYSTEM: the node is back once systemd has the last jobs, which may wait for other nodes. A snippet that fails
# (status 2) has not kept this system from running before.
reactivate() {
  rm -f "$state/incomplete"
  prune_for "$1"
  launch "$1" NIXOS_NO_CHECK=1
  waited=0
  while is_activating; do
    ! new_jobs | grep -q ' multi-user.target start ' || waited=$((waited + 1))
    [ $waited -lt 15 ] || [ "$(running_system)" != "$1" ] || { end_activation; return; }
  done
  await_activation
  case $? in 0 | 2 | 4) [ "$(running_system)" = "$1" ] ;; *) return 1 ;; esac
}
