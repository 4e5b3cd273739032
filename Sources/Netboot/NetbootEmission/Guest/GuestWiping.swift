/// When the boot image gives a machine's disk away.
///
/// A disk keeps the nonces that it was wiped for, and whose it is, in the eight sectors before the first partition of every
/// layout. Partitioning writes the first 34 sectors and the last 33, and disko no more than the first 440 bytes and the
/// signatures of file systems: so the mark outlives the wipe that it allowed.
///
/// An order to wipe names the nonces that the boot server knows of this machine. A disk that was wiped for another one since
/// is refused: the order comes from an older copy of the root, or from a server that somebody forgot.
enum GuestWiping {
  /// `imagegen-mark DISK [NONCE OWNER STATE]`: reads the mark, or writes one over it.
  static let mark = """
    #!/bin/sh
    # imagegen-mark DISK [NONCE OWNER STATE]: what a disk remembers of being wiped: for which nonces, whose it is, a number of
    # the installation's own, and whether that ended. Writes it with NONCE. Written by imagegen.
    disk=${IMAGEGEN_DEVICES:-/dev}/$1
    # 4096 bytes from sector 2040 on.
    test "${IMAGEGEN_DISK_TEST:--b}" "$disk" || { echo "imagegen-mark: $disk is no disk" >&2; exit 7; }
    read_mark() { dd if="$disk" bs=4096 skip=255 count=1 2> /dev/null | tr -d '\\000' | grep '^IMAGEGEN-'; }
    if [ $# -lt 2 ]; then
      read_mark
      exit 0
    fi
    number=$(read_mark | sed -n 's/^IMAGEGEN-NUMBER //p')
    if [ "$4" != installed ] || [ -z "$number" ]; then number=$(head -c 8 /dev/urandom | od -A n -t x1 | tr -d ' \\n'); fi
    former=$(read_mark | sed -n 's/^IMAGEGEN-\\(NONCE\\|FORMER\\) //p' | grep -v -x -F -e "$2" | head -n 70)
    text=$(
      printf 'IMAGEGEN-NONCE %s\\nIMAGEGEN-NUMBER %s\\nIMAGEGEN-OWNER %s\\nIMAGEGEN-STATE %s\\n' "$2" "$number" "$3" "$4"
      for nonce in $former; do echo "IMAGEGEN-FORMER $nonce"; done
    )
    printf '%s\\n' "$text" | dd of="$disk" bs=4096 seek=255 count=1 conv=sync,notrunc,fsync 2> /dev/null || exit 7
    [ "$(read_mark)" = "$text" ] || exit 7

    """

  /// `imagegen-claim`: whether the disk may be wiped now, once for each nonce.
  static let claim = """
    #!/bin/sh
    # imagegen-claim: may this disk be wiped? Once for each nonce that an operator armed, and only on the machine of the
    # profile. Writes the nonce to the disk before it says yes. Written by imagegen.
    # --check writes nothing. --repeatable is for an installer whose system marks the disk as installed before it does any
    # work: until then, the same nonce may begin again.
    # 0 yes; 4 not armed; 5 not the machine of the profile; 6 the disk was given to somebody else, or for this nonce before;
    # 7 the disk failed
    run=${IMAGEGEN_RUN:-/run/imagegen}
    refuse() { echo "imagegen-claim: $2" >&2; exit "$1"; }
    case " $* " in *" --repeatable "*) state=installing ;; *) state=claimed ;; esac
    nonce=
    known=
    for word in $(cat "${IMAGEGEN_CMDLINE:-/proc/cmdline}"); do
      case $word in
        imagegen.nonce=*) nonce=${word#imagegen.nonce=} ;;
        imagegen.former=*) known=${word#imagegen.former=} ;;
      esac
    done
    case $nonce in
      "") refuse 4 "this boot is not armed: imagegen publish --arm" ;;
      *[!0-9a-f]*) refuse 4 "the nonce is not hexadecimal" ;;
    esac
    [ "${#nonce}" -eq 32 ] || refuse 4 "the nonce has not 32 digits"
    [ -e "$run/fit" ] || refuse 5 "imagegen-report has not run"
    [ ! -s "$run/fit" ] || refuse 5 "$(cat "$run/fit")"
    [ -s "$run/target" ] || refuse 5 "the profile names no disk"
    name=$(cat "$run/target")
    owner=$(imagegen-fact fleet)/$(imagegen-fact node)
    imagegen-mark "$name" > "$run/mark" || refuse 7 "cannot read $name"
    if [ "$state" = installing ] && grep -q -x "IMAGEGEN-NONCE $nonce" "$run/mark" &&
      grep -q -x "IMAGEGEN-STATE installing" "$run/mark"; then
      known=$(echo "$nonce" | cut -c 1-16)
    elif grep -q -x -e "IMAGEGEN-NONCE $nonce" -e "IMAGEGEN-FORMER $nonce" "$run/mark"; then
      refuse 6 "$name was given for this nonce before"
    fi
    while read -r _ disk _; do
      was=$(imagegen-mark "$disk" | sed -n 's/^IMAGEGEN-OWNER //p')
      if [ -n "$was" ] && [ "$was" != "$owner" ]; then
        refuse 6 "$disk belongs to $was; if $owner may have it, run imagegen-forget $disk"
      fi
    done < "$run/matched"
    # The command line has the first 16 digits of the orders that the server knows of, and a hyphen behind those whose
    # installation had not ended when it armed this node.
    last=$(sed -n 's/^IMAGEGEN-NONCE \\(.\\{16\\}\\).*/\\1/p' "$run/mark")
    number=$(sed -n 's/^IMAGEGEN-NUMBER //p' "$run/mark")
    if [ -n "$last" ]; then
      unfinished=-
      if grep -q -x "IMAGEGEN-STATE installed" "$run/mark"; then unfinished=; fi
      case ",$known," in
        *",$last,"* | *",${number:-none},"* | *",$last$unfinished,"* | *",${number:-none}$unfinished,"*) ;;
        *) refuse 6 "$name was installed since by an order that this boot server does not know; read its reports, then arm again" ;;
      esac
    fi
    case " $* " in *" --check "*) exit 0 ;; esac
    imagegen-mark "$name" "$nonce" "$owner" "$state" || refuse 7 "$name does not keep what is written"
    # Whoever partitions the disk during this boot asks for this.
    : > "$run/claimed"
    echo "${IMAGEGEN_DEVICES:-/dev}/$name"

    """

  /// `imagegen-installed`: tells the server that this nonce is used up, so that the next boot is from the disk.
  static let installed = """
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

    """

  /// `imagegen-forget DISK`: for a person who gives a disk to another node.
  static let forget = """
    #!/bin/sh
    # imagegen-forget DISK: makes a disk forget whose it was, so that another node may have it. Nothing else on it changes.
    # Written by imagegen.
    [ -n "$1" ] || { echo "usage: imagegen-forget DISK, such as vda" >&2; exit 2; }
    imagegen-mark "$1" || exit
    dd if=/dev/zero of="${IMAGEGEN_DEVICES:-/dev}/$1" bs=4096 seek=255 count=1 conv=notrunc,fsync 2> /dev/null

    """
}
