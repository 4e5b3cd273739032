#!/bin/bash
# The keeper: the process that holds a lab's user namespace, its network and the memory with the hosts' files. All that runs in a
# lab is below one cgroup. lab-control.sh has the variables.
: "${lab:?}" "${self:?}"

own_cgroup() { echo "$(findmnt --types cgroup2 --first-only --noheadings --output TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)"; }

# first_id FILE: where this user's range of subordinate ids begins.
first_id() { awk -F : -v name="$(id -un)" -v id="$EUID" '($1 == name || $1 == id) && $3 >= 65536 { print $2; exit }' "$1" 2>/dev/null; }

scope() {
  local manager=--user
  ((EUID != 0)) || manager=--system
  systemd-run "$manager" --scope --quiet --collect --no-ask-password --description=imagegen-lab --property=Delegate=yes -- "$@"
}

# needs: prints a word for each thing that this machine lacks.
needs() {
  local program
  for program in ip unshare nsenter findmnt ssh ssh-keygen tar; do command -v "$program" >/dev/null || echo "program $program"; done
  if ((EUID != 0)); then
    command -v newuidmap >/dev/null || echo 'program newuidmap'
    [[ -n $(first_id /etc/subuid) && -n $(first_id /etc/subgid) ]] || echo "ids $(id -un)"
  fi
  ! command -v unshare >/dev/null || unshare --map-root-user --net --mount mount -t tmpfs none /tmp 2>/dev/null || echo namespaces
  [[ -w $(own_cgroup)/cgroup.procs ]] || scope true 2>/dev/null || echo cgroup
}

# with_ids [OPTION…] -- COMMAND…: starts it in the background, as root of a user namespace with 65536 ids.
with_ids() {
  local options=() child
  while [[ $1 != -- ]]; do options+=("$1") && shift; done
  shift
  # Only a program that starts after its ids are mapped keeps root's capabilities.
  # shellcheck disable=SC2016
  unshare --user "${options[@]}" bash -c 'until read -r _ </proc/self/gid_map; do ((SECONDS < 30)) || exit; sleep 0.01; done; exec "$@"' - "$@" &
  child=$!
  while [[ /proc/$child/ns/user -ef /proc/self/ns/user ]]; do sleep 0.01; done
  if ((EUID == 0)); then
    echo 0 0 65536 >"/proc/$child/uid_map" && echo 0 0 65536 >"/proc/$child/gid_map"
  else
    newuidmap "$child" 0 "$EUID" 1 1 "$(first_id /etc/subuid)" 65535 && newgidmap "$child" 0 "$(id -g)" 1 1 "$(first_id /etc/subgid)" 65535
  fi || { kill "$child" && false; }
}

# keeper: prints its process id, if it runs. After a reboot, or a kill, another process may have that id.
keeper() {
  local process cgroup
  { read -r process <"$lab/keeper" && read -r cgroup <"$lab/cgroup" && grep -qx "$process" "$cgroup/keeper/cgroup.procs"; } 2>/dev/null &&
    echo "$process"
}

start() {
  local descriptor
  # The lab outlives this command, and must not keep its caller's locks, pipes or directory.
  for descriptor in /proc/self/fd/*; do
    descriptor=${descriptor##*/}
    ((descriptor <= 2)) || exec {descriptor}>&-
  done
  cd /
  # systemd wants to know who manages a part of its tree; without it, the user's own cgroup will do.
  if scope true 2>/dev/null; then scope setsid "$self" detach delegated; else setsid "$self" detach; fi </dev/null >"$lab/log" 2>&1 &
  until keeper >/dev/null; do
    kill -0 $! 2>/dev/null || keeper >/dev/null || { tail -n 1 "$lab/log" >&2 && return 1; }
    sleep 0.02
  done
}

# detach [delegated]
detach() {
  local own cgroup parent
  own=$(own_cgroup) && cgroup=${own%/}/imagegen-lab-$(cut -c 1-8 /proc/sys/kernel/random/uuid)
  # Noted first, so that `stop` finds it whenever this is killed.
  echo "$cgroup" >"$lab/cgroup"
  mkdir "$cgroup" "$cgroup/keeper"
  [[ -e $cgroup/cgroup.kill ]] || { echo 'the kernel is older than Linux 5.14' >&2 && return 1; }
  echo 0 >"$cgroup/keeper/cgroup.procs"
  # With controllers, limits such as MemoryMax= apply on the hosts.
  for parent in ${1:+"$own"} "$cgroup"; do
    sed 's/[^ ]\+/+&/g' "$parent/cgroup.controllers" 2>/dev/null >"$parent/cgroup.subtree_control" || true
  done
  with_ids --net --mount -- "$self" keep && exec 4<"/proc/$!/ns/user" && wait $! || true
  # A lab ends with its keeper. A scope that systemd has made goes when it is empty.
  echo 0 2>/dev/null >"$own/cgroup.procs" || true
  end_all "$cgroup"
}

# Only the keeper can start something below the lab's cgroup: another login may not move its processes there.
keep() {
  local request
  mkdir -p "$lab/memory"
  mount -t tmpfs -o mode=755 none "$lab/memory"
  make_network
  rm -f "$lab/requests" && mkfifo -m 600 "$lab/requests" && exec 3<>"$lab/requests"
  stat -L -c %i /proc/self/ns/user >"$lab/namespace"
  echo $$ >"$lab/keeper"
  # Without a time limit: one that ends in the middle of a line loses that request.
  while read -r -a request <&3; do "$self" "${request[@]}" 3<&- & done &
  # Without its directory, nobody could end the lab any more.
  while [[ $lab/requests -ef /proc/self/fd/3 ]]; do sleep 5; done
}

# start_copy OWNER: starts a lab with a network of its own and a copy of each host, which is off. It lies in $lab/copy-OWNER, and
# ends with the process OWNER.
start_copy() {
  local copy=$lab/copy-$1
  mkdir -m 700 "$copy"
  ask_keeper run_copy "$1"
  until [[ -e $copy/ready ]]; do
    [[ -d $copy ]] || { tail -n 1 "$lab/log" >&2 && return 1; }
    sleep 0.02
  done
}

# run_copy OWNER: as a child of the keeper, it also cleans up after an owner that was killed.
run_copy() {
  local copy=$lab/copy-$1 cgroup
  cgroup=$(<"$lab/cgroup")/copy-$1
  if "$self" fill_copy "$copy" "$cgroup"; then
    # A process that has ended has no command line, even before its parent has noticed.
    while [[ -e $copy/ready ]] && read -r -n 1 _ 2>/dev/null <"/proc/$1/cmdline"; do sleep 0.2; done
  fi
  { empty_cgroup "$cgroup" && remove_cgroup "$cgroup"; } || true
  rm -rf "$copy"
}

# fill_copy DIRECTORY CGROUP
fill_copy() {
  local host
  cd "$lab" || return
  cp -a control ./*.sh fleet program names nsswitch.conf ssh hosts "$1"
  [[ ! -d secrets ]] || cp -a secrets "$1"
  rm -f "$1"/hosts/*/{power,process,cut}
  echo "$2" >"$1/cgroup"
  mkdir -p "$2/keeper"
  sed 's/[^ ]\+/+&/g' "$2/cgroup.controllers" 2>/dev/null >"$2/cgroup.subtree_control" || true
  (echo 0 >"$2/keeper/cgroup.procs" && exec unshare --net --mount "$1/control" keep) &
  until "$1/control" keeper >/dev/null; do kill -0 $! && sleep 0.02 || return; done
  for host in hosts/*/summary; do
    host=${host%/summary}
    copy_host_to "$1" "${host#hosts/}"
  done
  : >"$1/ready"
}

# stop_copy OWNER: returns when the copy is gone.
stop_copy() {
  local end=$((SECONDS + 60))
  rm -f "$lab/copy-$1/ready"
  while [[ -d $lab/copy-$1 ]]; do
    ((SECONDS < end)) || { echo 'its processes do not end' >&2 && return 1; }
    sleep 0.02
  done
}

ask_keeper() { echo "$*" 1<>"$lab/requests"; }

# empty_cgroup DIRECTORY: kills all that is in it.
empty_cgroup() {
  [[ -d $1 ]] || return 0
  echo 1 2>/dev/null >"$1/cgroup.kill" || true
  local end=$((SECONDS + 30))
  while grep -qs 'populated 1' "$1/cgroup.events"; do
    ((SECONDS < end)) || { echo "the processes of $1 do not end" >&2 && return 1; }
    sleep 0.02
  done
}

# Services own some of the directories, so this needs the lab's ids.
remove_cgroup() { find "$1" -depth -type d -delete 2>/dev/null || [[ ! -d $1 ]]; }

# end_all CGROUP: ends what is in it, and in the user namespace that is open as descriptor 4. What `lab exec` has started is in
# that namespace, but in the cgroup of its terminal.
end_all() {
  local process end=$((SECONDS + 30)) has_killed=yes
  # A killed process needs a moment to end, and may have started another one. A zombie has ended.
  while [[ $has_killed ]] && ((SECONDS < end)); do
    has_killed=
    for process in /proc/[0-9]*; do
      [[ $process/ns/user -ef /proc/self/fd/4 ]] || continue
      grep -qs '^State:.[^Z]' "$process/status" && kill -KILL "${process#/proc/}" 2>/dev/null && has_killed=yes
    done
    [[ ! $has_killed ]] || sleep 0.02
  done
  empty_cgroup "$1"
  remove_cgroup "$1" || { with_ids -- "$self" remove_cgroup "$1" && wait $!; }
}

stop() {
  local cgroup process namespace
  read -r cgroup 2>/dev/null <"$lab/cgroup" && [[ ${cgroup##*/} == imagegen-lab-* && -d $cgroup ]] || return 0
  exec 4<&-
  # The number of a namespace that has ended is given to the next one, so it only counts while a process of the lab has it.
  read -r namespace 2>/dev/null <"$lab/namespace" || namespace=none
  # shellcheck disable=SC2013
  for process in $(cat "$cgroup/keeper/cgroup.procs" 2>/dev/null); do
    [[ $(stat -L -c %i "/proc/$process/ns/user" 2>/dev/null) == "$namespace" ]] || continue
    { exec 4<"/proc/$process/ns/user"; } 2>/dev/null && break
  done
  empty_cgroup "$cgroup"
  end_all "$cgroup"
}
