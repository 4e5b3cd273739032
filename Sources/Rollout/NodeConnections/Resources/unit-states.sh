#!/bin/sh
# What systemd says of a node's units, for `UnitStates`.
units_copy=/var/lib/imagegen/units-before

unit_names() { systemctl list-units --plain --no-legend --full "$@" | sed 's/^ *//; s/ .*//'; }

show_units() {
  sort -u | TZ=UTC LC_ALL=C xargs -r -d '\n' systemctl show \
    --property=Id,LoadState,ActiveState,SubState,Transient,Accept,NRestarts,ReloadResult,ExecMainStartTimestamp --
}

failing_units() { unit_names --state=failed,auto-restart | show_units; }

# all_units SECONDS: a restart within that time is recent.
all_units() {
  date -u -d "-$1 seconds" '+Recent=%F %T%n'
  names=$(unit_names --type=service,socket | grep . && unit_names --state=failed,activating) &&
    printf '%s\n' "$names" multi-user.target | show_units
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
  for unit; do
    UNIT=$unit awk -v RS= 'index("\n" $0 "\n", "\nId=" ENVIRON["UNIT"] "\n")' $units_copy | grep -qx SubState=running || continue
    systemctl reset-failed -- "$unit" && systemctl start --no-block -- "$unit"
  done
}
