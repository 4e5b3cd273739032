#!/bin/sh
# What systemd says of a node's units, for `UnitStates`.
units_copy=/var/lib/imagegen/units-before

unit_names() { rows=$(systemctl list-units --plain --no-legend --full "$@") && printf '%s\n' "$rows" | sed 's/^ *//; s/ .*//; /^$/d'; }

# show_units NAMES
show_units() {
  printf '%s\n' "$1" | sort -u | sed '/^$/d' | TZ=UTC LC_ALL=C xargs -r -d '\n' systemctl show \
    --property=Id,LoadState,ActiveState,SubState,Transient,Accept,NRestarts,ReloadResult,ExecMainStartTimestamp \
    --property=Type,Job,WantedBy,RequiredBy,UpheldBy,TriggeredBy,ConditionTimestampMonotonic --
}

failing_units() { names=$(unit_names --state=failed,auto-restart,bad-setting,error) && show_units "$names"; }

# all_units SECONDS: a restart within that time is recent. nixos-activation.sh leaves a mark after status 4.
all_units() {
  [ ! -e /run/imagegen-system/incomplete ] || echo Incomplete=yes
  date -u -d "-$1 seconds" '+Recent=%F %T%n'
  names=$(unit_names --type=service --state=loaded | grep . && unit_names --type=socket,target --state=active &&
    unit_names --state=failed,activating,bad-setting,error && echo multi-user.target) && show_units "$names"
}

# units_before SECONDS now|earlier: the node keeps a copy, for a run that finds an unconfirmed release in its place.
units_before() {
  if [ "$2" = earlier ] && [ -s $units_copy ]; then cat $units_copy; return; fi
  states=$(all_units "$1") && printf '%s\n' "$states" || return
  (umask 077 && printf '%s\n' "$states" >$units_copy) 2>/dev/null || rm -f $units_copy 2>/dev/null || :
}

# tidy_up UNIT…: starts only daemons that were running. A job that has failed half way may not be safe to repeat.
tidy_up() {
  systemctl reset-failed imagegen-deploy.service 2>/dev/null
  status=0
  for unit; do
    UNIT=$unit awk -v RS= 'index("\n" $0 "\n", "\nId=" ENVIRON["UNIT"] "\n")' $units_copy | grep -qx SubState=running || continue
    systemctl reset-failed -- "$unit" && systemctl start --no-block -- "$unit" || status=$?
  done
  return "$status"
}
