#!/bin/sh
# imagegen-follow: installs the system if this boot is armed for that, then restarts when the boot server has something
# else for this machine. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen} place=${IMAGEGEN_INSTALL:-/install}
digest=$(sed -n 's/.* imagegen\.install=\([0-9a-f]*\).*/\1/p' "${IMAGEGEN_CMDLINE:-/proc/cmdline}")
is_to_install() { [ -n "$digest" ] && [ ! -e "$run/installed" ]; }
install() {
  # What an earlier attempt has left.
  umount -l /debian "$place" 2> /dev/null
  mkdir -p "$place" && mount -t tmpfs -o mode=755,size=90% install "$place" && cd "$place" &&
    imagegen-fetch "$digest" install.cpio && cpio -i -d < install.cpio && sh ./prepare
}
attempt() {
  install > "$run/install.log" 2>&1 &
  echo $! > "$run/installer"
  if ! wait $!; then
    tail -n 15 "$run/install.log" | while read -r line; do imagegen-say "  $line"; done
    imagegen-stage failed "$(tail -n 1 "$run/install.log")"
  fi
  rm "$run/installer"
  rounds=0
}
restart() {
  if [ "$order" != disk ] && grep -q ' imagegen\.nonce=' "$run/script"; then
    imagegen-tell left "mac=$(cat "$run/mac")"
    # After a failure, a machine whose disk comes first returns to its old system.
    [ "$order" = again ] || imagegen-boot-next 2> /dev/null || imagegen-say "IMAGEGEN-BOOTNEXT the firmware has not taken it"
  fi
  imagegen-say "IMAGEGEN-RESTART $order"
  sync
  reboot -f
}

# init starts this again when it is killed, and the installation outlives that.
while [ -s "$run/installer" ] && kill -0 "$(cat "$run/installer")" 2> /dev/null; do sleep 2; done
rounds=0 waiting='' disks=$(cat "$run/disks")
if is_to_install && [ ! -e "$run/install.log" ]; then attempt; fi
while :; do
  # A slow controller brings its disks after the first report.
  imagegen-drivers
  if [ ! -e "$run/claimed" ] && [ "$(imagegen-disks)" != "$disks" ]; then
    imagegen-report
    disks=$(cat "$run/disks")
    if is_to_install; then attempt; fi
  fi
  if [ -e "$run/installed" ] && [ -z "$waiting" ]; then
    imagegen-say "IMAGEGEN-WAITING installed; restarts after imagegen boot reports"
    waiting=yes
  fi
  rounds=$((rounds + 1))
  # Only this tells a machine that still waits here from one that has started a system since. The server keeps all
  # reports, so it ends after four days.
  if [ $((rounds % 2)) = 0 ] && [ $rounds -le 34560 ] && [ -d "$run/untold" ]; then
    printf %s "mac=$(cat "$run/mac")" > "$run/untold/waiting"
  fi
  imagegen-tell
  order=$(imagegen-order) || order=same
  if [ "$order" = same ] && is_to_install && [ "$rounds" -gt 30 ]; then order=again; fi
  # Not under an operator who is logged in, nor under an installation that another machine drives.
  if [ "$(pidof dropbear | wc -w)" -gt 1 ] || { [ -z "$digest" ] && [ -e "$run/claimed" ]; }; then order=same; fi
  [ "$order" = same ] || restart
  if [ $((rounds % 30)) = 0 ]; then imagegen-installed --again; fi
  sleep 10
done
