#!/bin/bash
# A lab's hosts: each has a root file system in the keeper's memory, and namespaces and a cgroup for its own systemd.
# All of this runs in the keeper's namespaces.
: "${lab:?}" "${self:?}"

# unpack SYSTEM.tar DIRECTORY
unpack() {
  local unit units=$2.new/etc/systemd/system
  rm -rf "$2.new" && mkdir "$2.new"
  tar -C "$2.new" --exclude='./dev/*' --numeric-owner -xf "$1"
  # Without a name server, lookups fail at once.
  rm -f "$2.new"/etc/{ssh/ssh_host_*,resolv.conf,apt/sources.list,apt/sources.list.d/*} "$2.new/var/lib/dbus/machine-id"
  # Podman's networks need that file, and its default limit needs a controller that this machine may not pass on.
  : >"$2.new/etc/resolv.conf"
  mkdir -p "$2.new/etc/containers/containers.conf.d"
  printf '[containers]\npids_limit = 0\n' >"$2.new/etc/containers/containers.conf.d/lab.conf"
  # No authority can be reached. The Caddyfile of `init --domain` imports this.
  mkdir -p "$2.new/etc/caddy" && printf 'local_certs\nskip_install_trust\n' >"$2.new/etc/caddy/lab.global"
  # A server has a source of security updates, and `status` looks for it. This one is empty.
  mkdir -p "$2.new/var/cache/lab/debian-security" && : >"$2.new/var/cache/lab/debian-security/Packages"
  echo 'deb [trusted=yes] file:/var/cache/lab debian-security/' >"$2.new/etc/apt/sources.list.d/debian-security.list"
  # These need hardware, or a way out.
  for unit in getty.target console-getty.service sys-kernel-{config,debug,tracing}.mount dev-{hugepages,mqueue}.mount \
    proc-sys-fs-binfmt_misc.automount systemd-{binfmt,modules-load,pstore}.service {apt-daily,apt-daily-upgrade,e2scrub_all,fstrim}.timer \
    e2scrub_reap.service; do
    ln -sf /dev/null "$units/$unit"
  done
  # In a container, systemd leaves this to whoever has made it. Without it, units find no credentials.
  printf '[Unit]\nDefaultDependencies=no\nBefore=sysinit.target\n[Service]\nType=oneshot\nExecStart=mount --make-rshared /\n' \
    >"$units/lab-mounts.service"
  mkdir -p "$units/sysinit.target.wants" && ln -s ../lab-mounts.service "$units/sysinit.target.wants/"
  # The packages of a repository that no host can reach come from the lab.
  printf 'APT::Update::Error-Mode "persistent";\nAcquire::Retries "0";\n' >"$2.new/etc/apt/apt.conf.d/99lab"
  # The default takes ten times as long, and nobody can listen here.
  echo 'KexAlgorithms curve25519-sha256,curve25519-sha256@libssh.org' >"$2.new/etc/ssh/sshd_config.d/lab.conf"
  mv "$2.new" "$2"
}

# overlay LOWER HOST. Paths are relative, as the options cannot have commas or colons.
overlay() { mkdir -p "$2"/{upper,work,root} && mount -t overlay none -o "userxattr,lowerdir=$1,upperdir=$2/upper,workdir=$2/work" "$2/root"; }

# Before Linux 6.6, tmpfs cannot note that a directory was replaced.
has_overlays() {
  mkdir -p trial/lower/replaced/old
  overlay trial/lower trial && rm -r trial/root/replaced && mkdir trial/root/replaced && [[ ! -e trial/root/replaced/old ]]
  local status=$?
  umount trial/root
  rm -rf trial
  return $status
} 2>/dev/null

# add NODE SYSTEM.tar USER
add() {
  local system root=hosts/$1/root home user
  cd "$lab/memory" || return
  umask 022
  system=systems/$(basename "$(dirname "$2")")
  mkdir -p systems
  [[ -d $system ]] || unpack "$2" "$system"
  ! mountpoint -q "$root" || umount "$root"
  rm -rf "hosts/$1" && mkdir -p "hosts/$1"
  if has_overlays; then overlay "$system" "hosts/$1"; else cp -a "$system" "$root"; fi
  install -m 644 "$lab/hosts/$1"/{hostname,hosts} "$root/etc"
  install -m 600 "$lab/hosts/$1/key" "$root/etc/ssh/ssh_host_ed25519_key"
  install -m 644 "$lab/hosts/$1/key.pub" "$root/etc/ssh/ssh_host_ed25519_key.pub"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  if [[ $3 != root ]]; then
    chroot "$root" /usr/bin/id -- "$3" &>/dev/null || chroot "$root" /usr/sbin/useradd --create-home --no-user-group --shell /bin/bash -- "$3"
    echo "\"$3\" ALL=(ALL) NOPASSWD: ALL" >"$root/etc/sudoers.d/lab"
  fi
  for user in root "$3"; do
    home=$(chroot "$root" /usr/bin/getent passwd "$user" | cut -d : -f 6)
    install -D -m 600 "$lab/ssh/lab_key.pub" "$root$home/.ssh/authorized_keys"
    chroot "$root" /usr/bin/chown -R -- "$user" "$home/.ssh"
  done
  routes replace "$1" dev br0
}

# copy_host_to LAB NODE: the host pauses meanwhile, so that its files are those of one moment.
copy_host_to() {
  local freezer status=0
  freezer=$(cgroup_of "$2")/cgroup.freeze
  [[ ! -e $freezer ]] || echo 1 >"$freezer"
  "$1/control" in_keeper add_copy "$2" "$lab" || status=$?
  [[ ! -e $freezer ]] || echo 0 >"$freezer"
  return $status
}

# add_copy NODE LAB: adds a host with the files that it has in another lab, whose mounts this keeper has inherited.
add_copy() {
  local original=$2/memory/hosts/$1 system
  cd "$lab/memory" || return
  umask 022
  mkdir -p "hosts/$1"
  [[ ! -d $original/containers ]] || cp -a "$original/containers" "hosts/$1"
  if mountpoint -q "$original/root"; then
    system=$(findmnt --noheadings --output FS-OPTIONS "$original/root" | grep -o 'systems/[^,]*')
    [[ -e systems ]] || ln -s "$2/memory/systems" systems
    cp -a "$original/upper" "hosts/$1"
    overlay "$system" "hosts/$1"
  else
    cp -a "$original/root" "hosts/$1"
  fi
  routes replace "$1" dev br0
}

# remove NODE
remove() {
  power_off "$1"
  routes delete "$1" dev br0 2>/dev/null || true
  cd "$lab/memory" || return
  ! mountpoint -q "hosts/$1/root" || umount "hosts/$1/root"
  rm -rf "hosts/$1"
}

# offer NODE REPOSITORY: lets the host's apt install from a directory of this machine.
offer() {
  local root=$lab/memory/hosts/$1/root name=${2##*/} end=$((SECONDS + 60)) said
  umask 022
  ! cmp -s "$2/Packages" "$root/var/cache/lab/$name/Packages" || [[ ! -e $root/etc/apt/sources.list.d/$name.list ]] || return 0
  mkdir -p "$root/var/cache/lab/$name"
  cp -R "$2/." "$root/var/cache/lab/$name"
  echo "deb [trusted=yes] file:/var/cache/lab/$name ./" >"$root/etc/apt/sources.list.d/$name.list"
  # The host's own apt may be running.
  until said=$(chroot "$root" /usr/bin/env -i PATH=/usr/bin apt-get -qq -o APT::Sandbox::User=root update 2>&1); do
    [[ $said == *'Could not get lock'* && $SECONDS -lt $end ]] || { echo "$said" >&2 && return 1; }
    sleep 1
  done
}

cgroup_of() { echo "$(<"$lab/cgroup")/host-$1"; }

# init_of NODE: prints the process id of its systemd, if that runs. Before, the process still has this machine's files.
init_of() {
  local process
  read -r process 2>/dev/null <"$lab/hosts/$1/process" && grep -qsx systemd "/proc/$process/comm" &&
    grep -qsx "$process" "$(cgroup_of "$1")"/{,init.scope/}cgroup.procs && echo "$process"
}

# run_host NODE: from power on to power off.
run_host() {
  local status=129
  exec >"$lab/hosts/$1/console" 2>&1
  # The kernel ends a first process that asks for a reboot with SIGHUP.
  while ((status == 129)) && [[ -e $lab/hosts/$1/power ]]; do
    empty_cgroup "$(cgroup_of "$1")" && remove_cgroup "$(cgroup_of "$1")" && mkdir "$(cgroup_of "$1")" || break
    unshare --net "$self" plug_and_boot "$1" && status=0 || status=$?
  done
  rm -f "$lab/hosts/$1/power"
}

plug_and_boot() {
  plug "$1"
  exec unshare --mount --uts --ipc --pid --fork --kill-child "$self" join_cgroup "$1"
}

join_cgroup() {
  local process
  # /proc is still this machine's.
  read -r process _ </proc/self/stat && echo "$process" >"$lab/hosts/$1/process"
  echo 0 >"$(cgroup_of "$1")/cgroup.procs"
  exec unshare --cgroup "$self" boot "$1"
}

boot() {
  local name root=$lab/memory/hosts/$1/root
  umask 022
  mount --bind "$root" "$root" && cd "$root" || return
  for name in dev run; do mount -t tmpfs -o mode=755 none "$name"; done
  # Podman cannot put its overlays on the overlay of the root.
  mkdir -p ../containers var/lib/containers && mount --bind ../containers var/lib/containers
  mount -t proc proc proc
  # All hosts have this machine's kernel. Only the settings of its network are a host's own.
  mount --bind proc/sys/net proc/sys/net
  for name in proc/{sys,sysrq-trigger,irq,bus}; do [[ ! -e $name ]] || { mount --rbind "$name" "$name" && mount -o remount,bind,ro "$name"; }; done
  cat /proc/sys/kernel/random/uuid >run/boot-id && mount --bind run/boot-id proc/sys/kernel/random/boot_id
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 none sys/fs/cgroup
  for name in null zero full random urandom tty; do : >"dev/$name" && mount --bind "/dev/$name" "dev/$name"; done
  mkdir dev/{pts,shm}
  mount -t devpts -o newinstance,ptmxmode=0666,gid=5,mode=620 devpts dev/pts && ln -s pts/ptmx dev/ptmx
  mount -t tmpfs none dev/shm
  ln -s /proc/self/fd dev/fd
  cat etc/hostname >/proc/sys/kernel/hostname 2>/dev/null || true
  pivot_root . . && PATH=/usr/sbin:/usr/bin && hash -r && umount --lazy . && cd / || return
  exec env -i container=imagegen-lab PATH=/usr/sbin:/usr/bin /sbin/init --log-target=journal
}

power_on() {
  [[ ! -e $lab/hosts/$1/power ]] || return 0
  : >"$lab/hosts/$1/power"
  ask_keeper run_host "$1"
}

# await_login NODE
await_login() {
  local end=$((SECONDS + 120))
  # With ssh.socket, sshd starts only at the first login. is-active succeeds if one of its units is active.
  until "$self" console "$1" sh -c 'systemctl is-active systemd-user-sessions.service && systemctl is-active ssh.service ssh.socket' \
    &>/dev/null </dev/null; do
    [[ -e $lab/hosts/$1/power ]] || { echo "it has ended: $(tail -n 1 "$lab/hosts/$1/console")" >&2 && return 1; }
    ((SECONDS < end)) || { echo 'its sshd does not run after 120 s' >&2 && return 1; }
    sleep 0.1
  done
}

power_off() {
  local end=$((SECONDS + 30))
  # First the cable: a machine without power does not close its connections.
  set_port "$1" down
  while [[ -e $lab/hosts/$1/power ]]; do
    ((SECONDS < end)) || { rm "$lab/hosts/$1/power" && break; }
    echo 1 2>/dev/null >"$(cgroup_of "$1")/cgroup.kill" || true
    sleep 0.02
  done
  empty_cgroup "$(cgroup_of "$1")"
}
