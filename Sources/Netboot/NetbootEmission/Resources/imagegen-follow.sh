#!/bin/sh
# imagegen-follow: installs the system if this boot is armed for that, then restarts when the boot server has something
# else for this machine. Written by imagegen.
run=/run/imagegen
digest=$(sed -n 's/.* imagegen\.install=\([0-9a-f]*\).*/\1/p' /proc/cmdline)
install() {
  mkdir -p /install && mount -t tmpfs -o mode=755,size=90% install /install && cd /install &&
    imagegen-fetch "$digest" install.cpio && cpio -i -d < install.cpio && sh ./prepare
}
failed=
# init starts this again when it is killed.
if [ -e "$run/installed" ]; then
  :
elif [ -e "$run/install.log" ]; then
  failed=yes
elif [ -n "$digest" ] && ! (install) > "$run/install.log" 2>&1; then
  failed=yes
  tail -n 15 "$run/install.log" | while read -r line; do imagegen-say "  $line"; done
  imagegen-stage failed "$(tail -n 1 "$run/install.log")"
fi
[ ! -e "$run/installed" ] || imagegen-say "IMAGEGEN-WAITING installed; restarts after imagegen boot reports"
rounds=0
while :; do
  rounds=$((rounds + 1))
  order=$(imagegen-order)
  if [ -n "$failed" ] && [ "$rounds" -gt 30 ]; then order=again; fi
  # Not under an operator who is logged in, nor under an installation that another machine drives.
  if [ "$(pidof dropbear | wc -w)" -gt 1 ] || { [ -z "$digest" ] && [ -e "$run/claimed" ]; }; then order=same; fi
  if [ "${order:-same}" != same ]; then
    imagegen-say "IMAGEGEN-RESTART $order"
    sync
    reboot -f
  fi
  if [ $((rounds % 6)) = 0 ] && [ -e "$run/untold" ]; then imagegen-report; fi
  # A slow controller brings its disks after the first report.
  if [ ! -e "$run/claimed" ] && [ "$(imagegen-disks)" != "$(cat "$run/disks")" ]; then imagegen-report; fi
  if [ $((rounds % 30)) = 0 ]; then imagegen-installed --again; fi
  sleep 10
done
