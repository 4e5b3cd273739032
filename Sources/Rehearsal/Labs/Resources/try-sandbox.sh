#!/bin/bash
# try-sandbox FUNCTION [ARGUMENT]…: starts one service with different units, on a host in the copy of a lab.
# Lists have an item on each line. `units` run the service, and `steps` follow its start. `probes` are operands of
# `imagegen-install probe`. `own_paths` hold the service's data, and `other_paths` that of the others.
: "${unit_file:?}" "${units:?}" "${steps?}" "${probes?}" "${own_paths?}" "${other_paths?}"
set -Eeuo pipefail
trap '((BASH_SUBSHELL)) || echo "$BASH_COMMAND has failed" >&2' ERR
export LC_ALL=C
to_array() { mapfile -t "$1" < <(printf '%s' "$2"); }
declare -a unit_list step_list probe_list own_list other_list
to_array unit_list "$units"
to_array step_list "$steps"
to_array probe_list "$probes"
to_array own_list "$own_paths"
to_array other_list "$other_paths"
work=/var/tmp/imagegen-drill
hold=/run/systemd/imagegen-drill.hold
# A dynamic user would take over a static account of its name, so the accounts are restored with the data.
own_list+=(/etc/{passwd,group,shadow,gshadow}{,-})

milliseconds() {
  local seconds
  read -r seconds _ </proc/uptime
  echo "$((10#${seconds/./} * 10))"
}

# find_outside TEST…: runs find on the files that belong neither to a service's declared directories nor to the system.
find_outside() {
  local path skipped=(-name $'*\n*')
  for path in "${own_list[@]}" "${other_list[@]}" /run/{systemd,log,credentials,containers,user,dbus} /tmp /var/tmp \
    /var/{log/journal,lib/{systemd,imagegen,containers}} /etc/{systemd,.pwd.lock} /usr/{share,lib,include}; do
    skipped+=(-o -path "$path")
  done
  # Files of running programs may vanish during the search.
  find / /run -xdev -ignore_readdir_race -mindepth 1 \( "${skipped[@]}" \) -prune -o "$@"
}

# Stops the service, and keeps its dependants from starting it again.
halt() {
  : >"$hold"
  systemctl stop --no-block -- "${unit_list[@]}" "${step_list[@]}"
  # Its data is discarded, so nothing waits for a clean end. This fails if no process is left.
  systemctl kill --signal KILL -- "${unit_list[@]}" 2>/dev/null || true
  # The restart of a dependant may cancel the job.
  for _ in 1 2 3 4 5; do ! systemctl stop -- "${unit_list[@]}" "${step_list[@]}" || return 0; done
  return 1
}

# save: notes the state to which each trial returns.
save() {
  local path existing=()
  mkdir -p "/run/systemd/system/$unit_file.d"
  printf '[Unit]\nConditionPathExists=!%s\n' "$hold" >"/run/systemd/system/$unit_file.d/drill.conf"
  systemctl daemon-reload
  halt
  rm -rf "$work" && mkdir -m 700 "$work"
  for path in "${own_list[@]}"; do [[ ! -e $path && ! -L $path ]] || existing+=("$path"); done
  tar --create --absolute-names --numeric-owner --file "$work/data.tar" -- "${existing[@]}"
  find_outside -printf '%U:%G %m %p\n' >"$work/files"
  : >"$work/stamp"
}

# Prints `OWNER KIND PATH` for what has changed since the last trial began, parents first. The files of accounts with which
# other programs run are not this service's.
changed_files() {
  local others=() user
  while read -r user; do
    ((user == 0)) || others+=(! -uid "$user")
  done < <(grep -hs '^Uid:' /proc/[0-9]*/status | cut -f 2 | sort -u)
  find_outside -cnewer "$work/stamp" "${others[@]}" -printf '%u %y %p\n' | sort -k 3
}

# saved_entry PATH: prints the owner and mode that it had, and fails if it is new.
saved_entry() { grep -F -- " $1" "$work/files" | while read -r owner mode path; do [[ $path != "$1" ]] || echo "$owner $mode"; done | grep .; }

# written: prints `OWNER PATH` for each directory outside the declared ones in which the last trial has written. OWNER is the account
# that had it before, or `-` for a new directory.
written() {
  local kind path entry new=//
  halt
  changed_files | while read -r _ kind path; do
    [[ $path != "$new"/* && $path != /var/lib/private ]] || continue
    [[ $kind == d ]] || path=${path%/*}
    if [[ $path == /run || -z $path ]]; then
      echo "root ${path:-/}"
    elif entry=$(saved_entry "$path"); then
      echo "$(id -nu "${entry%%:*}" 2>/dev/null || echo root) $path"
    else
      new=$path && echo "- $path"
    fi
  done
}

# Undoes the last trial. Outside the declared directories, files that it has only modified keep their content.
restore() {
  local kind path entry
  halt
  changed_files | while read -r _ kind path; do
    [[ -e $path || -L $path ]] || continue
    if ! entry=$(saved_entry "$path"); then
      rm -rf --one-file-system -- "$path" || true
    elif [[ $kind != l ]]; then
      chown "${entry% *}" -- "$path"
      chmod "${entry#* }" -- "$path"
    fi
  done
  # A mount point stays, and is only emptied.
  for path in "${own_list[@]}"; do rm -rf -- "$path" 2>/dev/null || mountpoint -q -- "$path"; done
  tar --extract --absolute-names --numeric-owner --preserve-permissions --file "$work/data.tar"
  touch "$work/stamp"
}

# prepare UNIT-TEXT SYSUSERS-LINE TMPFILES-LINES: gives the host what a release with this unit would.
prepare() {
  restore
  rm -f "/etc/systemd/system/$unit_file"
  printf '%s' "$1" >"/etc/systemd/system/$unit_file"
  [[ -z $2 ]] || systemd-sysusers --inline "$2" 2>/dev/null
  [[ -z $3 ]] || systemd-tmpfiles --create - <<<"$3"
  systemctl daemon-reload
  systemctl reset-failed -- "${unit_list[@]}" 2>/dev/null || true
}

# Sets `phase` to ended, waiting (for another unit), starting or active, and adds up `restarts` and the processor time in `usage`.
read_units() {
  local key value active sub job
  phase=active restarts=0 usage=0
  while IFS='=' read -r key value; do
    case $key in
      ActiveState) active=$value ;;
      SubState) sub=$value ;;
      Job) job=$value ;;
      NRestarts) restarts=$((restarts + value)) ;;
      CPUUsageNSec) [[ $value == *[!0-9]* || ${#value} -gt 18 ]] || usage=$((usage + value / 1000000)) ;;
      '')
        if [[ $sub == auto-restart* || $active == deactivating || $active =~ ^(failed|inactive)$ && -z $job ]]; then
          phase=ended
        elif [[ $phase != ended && $active != active && $active != reloading ]]; then
          [[ $active == activating ]] && phase=starting || phase=waiting
        fi
        ;;
    esac
  done < <(systemctl show --property ActiveState,SubState,Job,NRestarts,CPUUsageNSec -- "${unit_list[@]}" && echo)
}

# finish RESULT: prints it with the milliseconds until the service was healthy or failed, and those for which it stayed healthy.
# The journal follows a failure.
finish() {
  local unit matches=()
  echo "$1 $((${ready_since:-$now} - began)) $((now - ${ready_since:-$now}))"
  if [[ $1 != passed ]]; then
    for unit in "${unit_list[@]}"; do matches+=(--unit "$unit"); done
    journalctl --sync
    journalctl --quiet --output cat --lines 200 --since "@$began_at" "${matches[@]}"
    [[ -z $reason ]] || echo "health check: $reason"
  fi
  exit 0
}

# start TIMEOUT IDLE STEADY: starts the service unless it runs, and waits until it has been healthy for STEADY milliseconds.
# It gives up when the service ends, or has not become healthy in TIMEOUT, or has done next to nothing for IDLE.
start() {
  local phase restarts usage first_restarts began now busy_since busy_usage=0 ready_since='' reason='' began_at=$EPOCHREALTIME
  rm -f "$hold"
  began=$(milliseconds) busy_since=$began
  systemctl start --no-block -- "${unit_list[@]}" "${step_list[@]}"
  while read_units; do
    now=$(milliseconds)
    [[ $phase == waiting ]] || : "${first_restarts:=$restarts}"
    [[ $phase != ended && $restarts -le ${first_restarts:-$restarts} ]] || finish ended
    if [[ $phase == active ]] && { ((${#probe_list[@]} == 0)) || reason=$(imagegen-install probe "${probe_list[@]}" 2>&1); }; then
      ((now - ${ready_since:=$now} < $3)) || finish passed
    else
      ready_since=''
      # A fiftieth of a processor is more than it takes to refuse the probes.
      if [[ $phase == waiting ]] || ((usage - busy_usage > $2 / 50)); then busy_since=$now busy_usage=$usage; fi
      ((now - began < $1)) || finish late
      ((now - busy_since < $2)) || finish idle
    fi
    sleep 0.1
  done
}

"$@"
