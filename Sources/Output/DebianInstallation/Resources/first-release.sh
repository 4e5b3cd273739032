#!/bin/bash
# Installs the release that came with the system, and says on every console why it could not. systemd tries it again.
# Written by imagegen.
set -uo pipefail
cd /var/lib/imagegen-os || exit
notice=/etc/issue.d/imagegen-release.issue
# /dev/console is only one of them.
say() {
  for console in $(< /sys/class/tty/console/active); do sed 's/$/\r/' <<< "$1" > "/dev/$console"; done
}
# A release needs the time, which most machines have within seconds.
timeout 20 /lib/systemd/systemd-time-wait-sync &> /dev/null
if said=$(/usr/local/bin/imagegen-install install bundle.tar 2>&1); then
  echo "$said"
  rm -f bundle.tar $notice
  say "IMAGEGEN-RELEASE installed"
  exit 0
fi
echo "$said"
# `imagegen deploy` has been faster, or imagegen has left the host since.
if [[ -e /etc/imagegen/current || ! -e /usr/local/bin/imagegen-install ]]; then rm -f bundle.tar $notice; exit 0; fi
text=$(echo "IMAGEGEN-RELEASE failed, and is tried again; journalctl -u imagegen-first-release has more:"; tail -n 6 <<< "$said" | sed 's/^/  /')
# agetty would read a backslash as an escape.
[[ -e $notice && $(< $notice) == "${text//\\/\\\\}" ]] || say "$text"
mkdir -p ${notice%/*} && echo "${text//\\/\\\\}" > $notice
exit 1
