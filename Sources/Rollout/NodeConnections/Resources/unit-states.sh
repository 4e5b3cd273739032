#!/bin/sh
# What systemd says of a node's units, for `UnitStates`.
units_copy=/var/lib/imagegen/units-before

# show_units OPTION… NAME…: a paragraph for each loaded unit that a pattern names and --state admits, and for each plain name.
show_units() {
  TZ=UTC LC_ALL=C systemctl show --property=Id,LoadState,ActiveState,SubState,Transient,Accept,NRestarts,ReloadResult \
    --property=ExecMainStartTimestamp,Type,Job,WantedBy,RequiredBy,UpheldBy,TriggeredBy,ConditionTimestampMonotonic "$@"
}

# failing_units: with the switch, whatever its state.
failing_units() { show_units --state=failed,auto-restart,bad-setting,error imagegen-deploy.service '*'; }

# known_units COMMAND…: adds the patterns. Devices, slices and scopes are many, and no release has any.
known_units() {
  "$@" --state=loaded,bad-setting,error,failed '*.service' '*.socket' '*.target' '*mount' '*.swap' '*.path' '*.timer'
}

# calm_services SECONDS: those that were started before that time, by the links that systemd makes at each start. These are
# not a documented interface, so a service without one is not calm. Its ExecStartPre= may have taken the usual 90 seconds.
calm_services() {
  find /run/systemd/units -name 'invocation:*.service' ! -newermt "-$(($1 + 90)) seconds" -printf 'calm %f\n' 2>/dev/null
}

# reloading_files: the files that give a service a way to reload. Only `show` tells that a reload has failed.
reloading_files() {
  grep -RHos --exclude-dir='*.wants' --exclude-dir='*.requires' -e ExecReload -e notify-reload /etc/systemd/system*/ \
    /run/systemd/system*/ /run/systemd/generator*/ /usr/local/lib/systemd/system/ /usr/lib/systemd/system/ \
    "$([ -L /lib ] || echo /lib/systemd/system/)"
}

# listed_units SECONDS UNIT…: `show` takes milliseconds for each unit, so one that cannot be in trouble gets only its states
# from the list. The UNITs were running.
listed_units() {
  list=$(LC_ALL=C known_units systemctl list-units --all --plain --full --no-legend) || return
  found=$({ calm_services "$1"; reloading_files; shift; printf 'ran %s\n' "$@"; echo; printf '%s\n' "$list"; } | awk '
    function reloads(unit, start) {
      if (unit in reloading) return 1
      for (start in families) if (substr(unit, 1, length(start)) == start) return 1
    }
    !NF { is_list = 1; next }
    is_list { load[$1] = $2; active[$1] = $3; state[$1] = $4; next }
    $1 == "calm" { calm[substr($2, 12)]; next }
    $1 == "ran" { ran[$2]; next }
    {
      for (part = split($0, parts, "/"); part > 0; part--) {
        name = parts[part]
        if (!sub(/(\.d|:ExecReload|:notify-reload)$/, "", name) || name !~ /(^|\.)service$/) continue
        # A template, and the drop-ins of a prefix or of all services.
        if (name ~ /(^|[@-]\.)service$/) families[substr(name, 1, length(name) - 8)]; else reloading[name]
        # Those of an alias are under a name that the list lacks.
        if (parts[part] ~ /[^@-]\.service\.d$/) dropped[name]
      }
    }
    END {
      for (unit in load) {
        if (load[unit] == "loaded" && (active[unit] == "inactive" ? !(unit in ran) && state[unit] !~ /auto-restart/ : \
          active[unit] == "active" && (unit !~ /\.service$/ || (unit in calm) && !reloads(unit)))) continue
        shown[unit]
        if (match(unit, /@/) && (name = substr(unit, 1, RSTART - 1) ".socket") in load) shown[name]
      }
      for (unit in dropped) if (!(unit in load)) shown[unit]
      if (!("multi-user.target" in load)) shown["multi-user.target"]
      for (unit in shown) printf "%s ", unit
      print ""
      for (unit in load) if (!(unit in shown))
        printf "Id=%s\nLoadState=%s\nActiveState=%s\nSubState=%s\n\n", unit, load[unit], active[unit], state[unit]
    }') || return
  # The units to show are on the first line, because dash needs quadratic time to find the end of a long text.
  shown=${found%%"
"*}
  printf '%s\n\n' "${found#"$shown"}"
  # shellcheck disable=SC2086
  [ -z "$shown" ] || (set -f && show_units -- $shown)
}

# all_units SECONDS [UNIT]…: a restart within that time is recent. nixos-activation.sh leaves a mark after status 4, which any
# unit may explain.
all_units() {
  [ ! -e /run/imagegen-system/incomplete ] || { echo Incomplete=yes && cat /run/imagegen-system/incomplete; }
  date -u -d "-$1 seconds" '+Recent=%F %T%n'
  if [ -e /etc/NIXOS ]; then known_units show_units multi-user.target; else listed_units "$@"; fi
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
