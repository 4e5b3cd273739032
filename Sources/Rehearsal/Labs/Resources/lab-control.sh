#!/bin/bash
# control FUNCTION ARGUMENT…: runs a function of lab-keeper.sh, lab-network.sh or lab-host.sh, which are beside it in the
# lab's directory, or one of the ways into the lab below.
set -euo pipefail
self=$0 lab=${0%/*}
PATH=$PATH:/usr/sbin:/sbin
# shellcheck source=/dev/null
for part in keeper network host; do source "$lab/$part.sh"; done

# Options of nsenter. It fails for the user namespace that it is in already.
as_root=(--user --preserve-credentials)
! read -r process 2>/dev/null <"$lab/keeper" || [[ ! /proc/$process/ns/user -ef /proc/self/ns/user ]] || as_root=()

# in_keeper FUNCTION ARGUMENT…: runs it in the keeper's namespaces.
in_keeper() { exec nsenter --target "$(keeper)" "${as_root[@]}" --net --mount -- "$self" "$@"; }

# console NODE COMMAND…: runs it as root of the host.
console() {
  local init
  init=$(init_of "$1") || { echo "$1 is off" >&2 && return 3; }
  exec nsenter --target "$init" "${as_root[@]}" --mount --uts --ipc --net --pid --cgroup -- \
    /usr/bin/env -i -C /root HOME=/root USER=root ${TERM:+"TERM=$TERM"} PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "${@:2}"
}

# visit COMMAND…: runs a program of this machine in the lab's network.
visit() { exec nsenter --target "$(keeper)" "${as_root[@]}" --net -- unshare --mount "$self" without_ways_out "$@"; }

# A network namespace does not close sockets in the file system. Through them, ssh would reach a jump host to which a connection is
# open, and a lookup would reach a name server.
without_ways_out() {
  local directory
  for directory in ~root/.ssh "${HOME:-}/.ssh" /run/{nscd,systemd/resolve,dbus,user}; do
    [[ ! -d $directory ]] || mount -t tmpfs -o mode=755 none "$directory"
  done
  mount --bind "$lab/ssh" /etc/ssh
  mount --bind "$lab/names" /etc/hosts
  [[ ! -e /etc/nsswitch.conf ]] || mount --bind "$lab/nsswitch.conf" /etc/nsswitch.conf
  unset SSH_AUTH_SOCK XDG_RUNTIME_DIR DBUS_SESSION_BUS_ADDRESS IMAGEGEN_{STORE_KEY,IDENTITY} {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  PATH=${PATH%:/usr/sbin:/sbin:/usr/sbin:/sbin} IMAGEGEN_LAB=$lab exec -- "$@"
}

"$@"
