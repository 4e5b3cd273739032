#!/bin/sh
# imagegen-installed [--again]: reports that the installation is on the disk, so that this node is not armed any more and
# boots from it. Fails where nobody takes the report: then do not restart. With --again it does so only where the disk
# says that it was installed for the nonce of this boot. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
for word in $(cat "${IMAGEGEN_CMDLINE:-/proc/cmdline}"); do
  case $word in imagegen.nonce=*) nonce=${word#imagegen.nonce=} ;; esac
done
name=$(cat "$run/target" 2> /dev/null)
if [ "$1" = --again ]; then
  [ -n "$name" ] && [ -n "$nonce" ] || exit 0
  imagegen-mark "$name" > "$run/mark" 2> /dev/null
  grep -q -x "IMAGEGEN-NONCE $nonce" "$run/mark" && grep -q -x "IMAGEGEN-STATE installed" "$run/mark" || exit 0
elif [ -n "$name" ] && imagegen-mark "$name" 2> /dev/null | grep -q -x "IMAGEGEN-NONCE $nonce"; then
  imagegen-mark "$name" "$nonce" "$(imagegen-fact fleet)/$(imagegen-fact node)" installed || exit
  # Whoever partitions the disk after this needs another order.
  rm -f "$run/claimed"
fi
: > "$run/installed"
number=$(imagegen-mark "$name" 2> /dev/null | sed -n 's/^IMAGEGEN-NUMBER //p')
imagegen-tell installed "nonce=${nonce:-none}&number=${number:-none}"
