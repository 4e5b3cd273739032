#!/bin/sh
# start-installer DIRECTORY KEY MEMBER COMMAND-LINE: starts the kernel in this directory, which is in memory. Its initrd gets
# the host key in the file KEY as MEMBER. Prints `loaded` when the running kernel has accepted it.
place=$1
cd "$place" || exit
trap 'rm -f initrd vmlinuz' EXIT
# One member of a cpio archive (Linux, early-userspace/buffer-format): not every system has cpio(1).
pad() { end=$(stat -c %s initrd) && head -c $(((4 - end % 4) % 4)) /dev/zero >> initrd; }
size=$(wc -c < "$2") &&
  printf '070701%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%s\000' \
    0 $((0100600)) 0 0 1 0 $((size)) 0 0 0 0 $((${#3} + 1)) 0 "$3" >> initrd &&
  pad && cat "$2" >> initrd && pad && chmod +x imagegen-install || exit
./imagegen-install kexec --json vmlinuz initrd "$4" || exit
echo loaded
# In a session of its own, after this one has answered. Without systemd nothing stops the services, so the file systems are
# at least made read-only.
# shellcheck disable=SC2016
setsid sh -c '
  sleep 2
  [ -d /run/systemd/system ] && cd / && systemctl kexec && exit
  sync
  echo u > /proc/sysrq-trigger
  sleep 2
  exec "$0/imagegen-install" kexec start
' "$place" < /dev/null > /dev/null 2>&1 &
