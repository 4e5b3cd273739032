#!/bin/sh
# imagegen-claim: may this disk be wiped? Once for each nonce that an operator armed, and only on the machine of the
# profile, if imagegen-decide agrees for all its disks. Writes the nonce to the disk before it says yes. Written by imagegen.
# An order to wipe names the nonces that the boot server knows of this machine. A disk that was wiped for another one since
# is refused: the order comes from an older copy of the root, or from a forgotten server.
# An order without a boot server has the time at which it was given instead, and is refused by a disk that a later one has
# installed.
# --check writes nothing. --repeatable is for an installer whose system marks the disk as installed before it does any
# work: until then, the same nonce may begin again.
# 0 yes; 4 not armed; 5 not the machine of the profile; 6 a disk must stay as it is, or was wiped with this permission before;
# 7 the disk failed; 8 the order has expired, and nobody has confirmed it
run=${IMAGEGEN_RUN:-/run/imagegen}
refuse() { echo "imagegen-claim: $2" >&2; exit "$1"; }
case " $* " in *" --repeatable "*) state=installing ;; *) state=claimed ;; esac
nonce=
known=
valid=
resumed=
for word in $(cat "${IMAGEGEN_CMDLINE:-/proc/cmdline}"); do
  case $word in
    imagegen.nonce=*) nonce=${word#imagegen.nonce=} ;;
    imagegen.former=*) known=${word#imagegen.former=} ;;
    imagegen.valid=*) valid=${word#imagegen.valid=} ;;
  esac
done
case $nonce in
  "") refuse 4 "this boot is not armed: imagegen boot arm" ;;
  *[!0-9a-f]*) refuse 4 "the nonce is not hexadecimal" ;;
esac
[ "${#nonce}" -eq 32 ] || refuse 4 "the nonce has not 32 digits"
[ -e "$run/fit" ] || refuse 5 "imagegen-report has not run"
[ ! -s "$run/fit" ] || refuse 5 "$(cat "$run/fit")"
[ -s "$run/target" ] || refuse 5 "the profile names no disk"
name=$(cat "$run/target")
owner=$(imagegen-fact fleet)/$(imagegen-fact node)
issued=$(imagegen-fact issued)
imagegen-mark "$name" > "$run/mark" || refuse 7 "cannot read $name"
if [ "$state" = installing ] && grep -q -x "IMAGEGEN-NONCE $nonce" "$run/mark" &&
  grep -q -x "IMAGEGEN-STATE installing" "$run/mark"; then
  known=$(echo "$nonce" | cut -c 1-16) resumed=resumed
elif grep -q -x -e "IMAGEGEN-NONCE $nonce" -e "IMAGEGEN-FORMER $nonce" "$run/mark"; then
  refuse 6 "$name was wiped with this permission before"
fi
reasons=$(imagegen-decide "$nonce" $resumed) || refuse 6 "$reasons"
# The command line has the first 16 digits of the orders that the server knows of, and a hyphen behind those whose
# installation had not ended when it armed this node.
last=$(sed -n 's/^IMAGEGEN-NONCE \(.\{16\}\).*/\1/p' "$run/mark")
number=$(sed -n 's/^IMAGEGEN-NUMBER //p' "$run/mark")
if [ -n "$last" ]; then
  unfinished=-
  if grep -q -x "IMAGEGEN-STATE installed" "$run/mark"; then unfinished=; fi
  case ",$known," in
    *",$last,"* | *",${number:-none},"* | *",$last$unfinished,"* | *",${number:-none}$unfinished,"*) ;;
    *)
      [ -n "$issued" ] ||
        refuse 6 "$name has had an installation that this boot server does not know of; read its reports, then arm again"
      before=$(sed -n 's/^IMAGEGEN-ISSUED //p' "$run/mark")
      [ "${before:-0}" -lt "$issued" ] || refuse 6 "$name was installed after this ISO image was made; to wipe it, make a new one"
      ;;
  esac
fi
# Last, as somebody may confirm it: nobody is asked for a wipe that would be refused.
if [ -n "$valid" ] && [ -z "$resumed" ] && [ ! -e "$run/confirmed" ]; then
  now=$(date +%s)
  [ "$now" -le "${valid#*-}" ] || refuse 8 "the permission to wipe has expired"
  # A day allows for a clock that keeps local time.
  [ "$now" -ge $((${valid%-*} - 86400)) ] || refuse 8 "this machine's clock is earlier than the permission to wipe, which may have expired"
fi
case " $* " in *" --check "*) exit 0 ;; esac
imagegen-mark "$name" "$nonce" "$owner" "$state" "$issued" || refuse 7 "$name does not keep what is written"
# Whoever partitions the disks during this boot asks for these.
awk '$4 == "format" { print $3 }' "$run/decided" >> "$run/wipe"
: > "$run/claimed"
# The server lets no claimed order expire. A report that does not arrive is repeated, and stops nothing.
imagegen-tell claimed "nonce=$nonce"
echo "${IMAGEGEN_DEVICES:-/dev}/$name"
