#!/bin/sh
# The data of a NixOS node: the hold of a new installation, restores, and units that start after a task.
#
# A NAME is a data directory, or the unit of a database. The variable $restore_data_script has restore-data.sh.
: "${state:?}" "${restore_data_script:?}" "${restore_scope:?}" "${staged_secrets:?}"
# restore-hold.nix creates the hold. It has a file for each unit that waits, named without the unit's suffix.
data_hold=/nix/var/imagegen-data/hold
# `restoring NAME` from the order of a restore until it has succeeded, and `present NAME` afterwards.
data_record=/nix/var/imagegen-data/restores
delay_file=imagegen-delay.conf

restore_data() { sh -c "$restore_data_script" restore-data "$@"; }
end_restore_task() { restore_data end-task / "$restore_scope" >&2; }
is_directory_name() { [ "${1#/}" != "$1" ]; }
is_recorded() { grep -qsxF -e "$1 $2" $data_record; }

# record_data STATE NAME: an empty STATE deletes the entry.
record_data() (
  umask 022
  mkdir -p ${data_record%/*} && touch $data_record || exit
  others=$(grep -vxF -e "restoring $2" -e "present $2" $data_record) || [ $? = 1 ] || exit
  printf '%s\n' "$others" "${1:+$1 $2}" | sed '/^$/d' | replace $data_record && sync -f $data_record
)

describe_hold() {
  [ -d $data_hold ] || return 0
  echo 'nixos.hold yes'
  find $data_hold -mindepth 1 ! -name '*.released' -printf 'nixos.held %f\n' || echo "unreadable cannot list $data_hold"
}

# data_state NAME: prints `present`, `missing`, or `occupied` for files that no restore or service has put there.
data_state() {
  [ ! -e $data_record ] || cat $data_record >/dev/null || return
  if is_recorded restoring "$1"; then
    echo missing
  elif ! is_directory_name "$1"; then
    if is_recorded present "$1" || { [ ! -d $data_hold ] && is_loaded "$1"; }; then echo present; else echo missing; fi
  elif [ ! -e "$1" ] && [ ! -e "/var/lib/private/${1#/var/lib/}" ]; then
    echo missing
  elif [ ! -d $data_hold ] || is_recorded present "$1"; then
    echo present
  else
    file=$(restore_data find-file "$1") || { printf '%s\n' "$file" >&2; return 1; }
    if [ -n "$file" ]; then echo occupied; else echo missing; fi
  fi
}

# describe_data NAME…: prints `STATE NAME` for each, and `restoring NAME` for every restore that has not succeeded.
describe_data() {
  for name; do found=$(data_state "$name") && printf '%s %s\n' "$found" "$name" || return; done
  [ ! -e $data_record ] || sed -n '/^restoring /p' $data_record
}

# set_aside NAME: moves the files of a directory out of the way, and logs where they are.
set_aside() {
  is_directory_name "$1" || return 0
  note=$(restore_data set-aside "$1") || { printf '%s\n' "$note" >&2; return 1; }
  [ -z "$note" ] || printf '{"level":"WARN","message":"%s","subject":"%s"}\n' "$(json_text "$note")" "$(json_text "$1")" >&2
}

# accept_data NAME: lets the services use what is there, except for the files of an unfinished restore.
accept_data() {
  if is_recorded restoring "$1"; then end_restore_task && set_aside "$1" && record_data '' "$1" || return; fi
  # Nothing else distinguishes a database that has served from a new one.
  is_directory_name "$1" || is_recorded present "$1" || record_data present "$1"
}

# delay_unit UNIT: systemd skips the unit for as long as this drop-in exists, which is at most until the next boot.
delay_unit() (
  umask 022
  file=/run/systemd/system/$1.d/$delay_file
  mkdir -p "${file%/*}" && printf '[Unit]\nConditionPathExists=!%s\n' "$file" >"$file"
)

end_delays() { rm -f /run/systemd/system/*.d/$delay_file; }
end_hold() { [ ! -d $data_hold ] || { rm -r $data_hold && sync -f ${data_hold%/*}; }; }

# release_unit UNIT: lets one unit start, while the others keep waiting.
release_unit() {
  rm -f "/run/systemd/system/$1.d/$delay_file" || return
  [ -d $data_hold ] || return 0
  for name in "${1%.*}" "${1%%@*}@"; do
    touch "$data_hold/$name.released" && rm -f "$data_hold/$name" || return
  done
}

# prepare_switch [OPTION VALUE]… [--end-hold] -- COMMAND…: records what happens to the data, and then runs the switch.
prepare_switch() {
  lock && end_delays && rm -rf $data_hold/*.released "$staged_secrets" || return
  while [ "$1" != -- ]; do
    case $1 in
      --end-hold) end_hold || return; shift; continue ;;
      --require) [ "$(data_state "$2")" = present ] || { echo "the data of $2 is not on this node" >&2; false; } ;;
      --restore) found=$(data_state "$2") && { [ "$found" = present ] || record_data restoring "$2"; } ;;
      --accept) accept_data "$2" ;;
      --delay) delay_unit "$2" ;;
      --release) release_unit "$2" ;;
    esac || { end_delays; return 1; }
    shift 2
  done
  shift
  # The status of a failed switch tells whether it has rolled back.
  "$@" || { switch_status=$?; end_delays; return $switch_status; }
}

# continue_switch SYSTEM SECONDS strict|patient [UNIT]…: starts these units of those that wait, or else all of them.
continue_switch() {
  system=$1 seconds=$2 patience=$3
  shift 3
  lock || return
  if [ "$(running_system)" != "$system" ] || ! is_unconfirmed; then echo 'the node has left the new system' >&2; return 1; fi
  if [ $# = 0 ]; then end_delays && end_hold || return; fi
  for unit; do release_unit "$unit" || return; done
  grant "$seconds"
  activate "$system" "$seconds" "$patience" && grant "$seconds"
}

# begin_restore [--stop UNIT]… NAME…: prints the names that wait for a restore, and empties the directories among them.
begin_restore() {
  end_restore_task || return
  while [ "$1" = --stop ]; do
    ! systemctl is-active --quiet -- "$2" || systemctl stop -- "$2" || return
    shift 2
  done
  for name; do
    is_recorded restoring "$name" || continue
    set_aside "$name" && { ! is_directory_name "$name" || restore_data create "$name" >&2; } || return
    printf '%s\n' "$name"
  done
}

# give_directory DIRECTORY USER UNIT: an account may have another number on the new system. systemd itself gives a
# dynamic user its files.
give_directory() {
  user=$2 group=''
  if [ -n "$3" ]; then
    [ "$(systemctl show --value --property=DynamicUser -- "$3")" != yes ] || return 0
    user=${user:-$(systemctl show --value --property=User -- "$3")} group=$(systemctl show --value --property=Group -- "$3")
  fi
  if [ "${user:-root}" = root ]; then
    # A daemon that starts as root may change to an account of its own, which then owns its directory.
    [ "$(stat -L -c %u "$1")" = 0 ] || restore_data give-to-owner "$1" >&2
    return
  fi
  restore_data give "$1" "$user" >&2 && { [ -z "$group" ] || chgrp -R -P -h "$group" "$1/."; }
}

# finish_restore [--owner DIRECTORY USER UNIT]… NAME…: gives the files to their services, and records the data as present.
finish_restore() {
  end_restore_task || return
  while [ "$1" = --owner ]; do
    give_directory "$2" "$3" "$4" || return
    shift 4
  done
  content=''
  for name; do
    is_recorded restoring "$name" || { echo "no restore of $name is under way" >&2; return 1; }
    if is_directory_name "$name"; then content=$content$(restore_data find-file "$name") || return; else content=$name; fi
  done
  [ -n "$content" ] || { echo "the restore has left no file in $*" >&2; return 1; }
  for name; do
    # The backup has the links of an earlier system.
    ! is_directory_name "$name" || systemd-tmpfiles --create --prefix="$name" </dev/null || echo "$name may lack links" >&2
  done
  sync
  for name; do record_data present "$name" || return; done
}
