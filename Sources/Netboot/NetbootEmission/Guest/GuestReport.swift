/// What a machine reports and when it may be wiped.
enum GuestReport {
  /// `imagegen-report`: identity, command line and whether the machine is the one of the profile; on the consoles, and
  /// as one request to the server.
  static let report = """
    #!/bin/sh
    # imagegen-report: says which machine this is, and whether it is what the profile says. Written by imagegen.
    run=${IMAGEGEN_RUN:-/run/imagegen}
    node=$(imagegen-fact node || echo unknown)
    mac=$(cat "$run/mac" 2> /dev/null || echo none)
    # Numbers of firmware may hold anything.
    plain() { tr -d ' \\n\\000' | tr -c 'A-Za-z0-9._:-' '_'; }
    uuid=$(cat /sys/class/dmi/id/product_uuid 2> /dev/null | plain)
    serial=$(cat /sys/class/dmi/id/product_serial 2> /dev/null | plain)
    memory=$(($(sed -n 's/^MemTotal: *\\([0-9]*\\) kB$/\\1/p' /proc/meminfo) * 1024))
    imagegen-disks > "$run/disks"
    imagegen-fit "$memory" < "$run/disks" > "$run/fit" && fit=yes || fit=no
    imagegen-say "IMAGEGEN-IDENTITY fleet=$(imagegen-fact fleet) node=$node host=$(hostname) mac=$mac" \\
      "address=$(cat "$run/address" 2> /dev/null || echo none) uuid=${uuid:-none} serial=${serial:-none}" \\
      "memory=$memory kernel=$(uname -r)"
    while read -r name number bytes; do
      imagegen-say "IMAGEGEN-DISK $name serial=$number bytes=$bytes"
    done < "$run/disks"
    imagegen-inventory > "$run/inventory"
    while read -r line; do imagegen-say "IMAGEGEN-$line"; done < "$run/inventory"
    key=$(grep -s -o 'SHA256:.*' "$run/key")
    imagegen-say "IMAGEGEN-HOSTKEY $node=$key"
    imagegen-say "IMAGEGEN-CMDLINE $(cat /proc/cmdline)"
    if [ "$fit" = yes ]; then
      imagegen-say "IMAGEGEN-FIT yes"
    else
      while read -r reason; do imagegen-say "IMAGEGEN-FIT no: $reason"; done < "$run/fit"
    fi
    disks=$(tr ' \\n' ':,' < "$run/disks")
    mark=
    if [ -s "$run/target" ]; then
      mark=$(imagegen-mark "$(cat "$run/target")" | sed -n 's/^IMAGEGEN-\\(NONCE\\|NUMBER\\|STATE\\) //p' | tr '\\n' '.')
    fi
    query() { tr -d '\\n' | tr -c 'A-Za-z0-9._:,/-' + | cut -c 1-2000; }
    listed() { sed -n "s/^$1 \\([^ ]*\\).*/\\1,/p" "$run/inventory" | query; }
    if [ -d /sys/firmware/efi ]; then more=firmware=uefi; else more=firmware=bios; fi
    more="$more&product=$(cat /sys/class/dmi/id/product_name 2> /dev/null | query)&key=$key&reason=$(head -n 1 "$run/fit" | query)"
    more="$more&links=$(listed LINK)&undriven=$(listed UNDRIVEN)"
    rm -f "$run/untold"
    imagegen-tell fit "fit=$fit&mac=$mac&uuid=$uuid&serial=$serial&memory=$memory&disks=$(echo "${disks%,}" | query)&mark=${mark:-none}&$more"
    # The report of a finished installation may have been lost: the machine would stay armed forever.
    imagegen-installed --again
    imagegen-say "IMAGEGEN-READY $node"

    """

  /// `imagegen-tell WHAT QUERY`: a report to the server the boot files came from.
  static let tell = """
    #!/bin/sh
    # imagegen-tell WHAT QUERY: tells the server that gave the boot files; its log is where reports are read.
    # Written by imagegen.
    run=${IMAGEGEN_RUN:-/run/imagegen}
    server=$(cat "$run/server" 2> /dev/null)
    url="http://$server/report/$(imagegen-fact node || echo unknown)/$1?$2"
    # NixOS's installer has curl only.
    if command -v wget > /dev/null; then get='wget -q -O'; else get='curl -f -s -S -o'; fi
    tries=0
    while [ "$tries" -lt 5 ]; do
      # An answer without content is one all the same; a server of files alone says 404 and logs it. Not -T: with it wget
      # of Debian 12's busybox crashes.
      timeout 10 $get /dev/null "$url" > "$run/told" 2>&1 && exit 0
      grep -q ' 404\\| 204 ' "$run/told" && exit 0
      tries=$((tries + 1))
      sleep 2
    done
    : > "$run/untold"
    imagegen-say "IMAGEGEN-UNTOLD $1: $server: $(tr '\\n' ' ' < "$run/told")"
    exit 1

    """

  /// `imagegen-disks`: a line for each disk: name, serial number, bytes.
  static let disks = """
    #!/bin/sh
    # imagegen-disks: name, serial number and bytes of every disk. Written by imagegen.
    for disk in "${IMAGEGEN_BLOCK:=/sys/block}"/*; do
      name=${disk##*/}
      case $name in '*' | loop* | ram* | zram* | sr* | fd* | dm-* | md*) continue ;; esac
      # The paths of a multipath disk are hidden: they have no device of their own.
      if [ "$(cat "$disk/hidden" 2> /dev/null)" = 1 ]; then continue; fi
      serial=
      for file in serial device/serial; do
        if [ -z "$serial" ] && [ -r "$disk/$file" ]; then serial=$(tr -d ' \\n\\000' < "$disk/$file"); fi
      done
      # Unit serial number page of SCSI: four bytes of header before the text.
      if [ -z "$serial" ] && [ -r "$disk/device/vpd_pg80" ]; then
        serial=$(tail -c +5 "$disk/device/vpd_pg80" | tr -d ' \\n\\000')
      fi
      # A USB disk has that of its USB device.
      if [ -z "$serial" ] && [ -e "$disk/device/../../../../idVendor" ]; then
        serial=$(cat "$disk/device/../../../../serial" 2> /dev/null | tr -d ' \\n\\000')
      fi
      # The kernel counts sectors of 512 bytes whatever the disk has.
      echo "$name ${serial:-none} $(($(cat "$disk/size") * 512))"
    done

    """

  /// `imagegen-fit MEMORY < DISKS`: reasons why this machine is not the profile's; status 1 where there is one. It leaves
  /// the name of the first disk in `target`, and those of all in `matched`.
  static let fit = """
    #!/bin/sh
    # imagegen-fit MEMORY: reads what imagegen-disks writes, and says why this machine is not the one of the profile.
    # Written by imagegen.
    run=${IMAGEGEN_RUN:-/run/imagegen}
    firmware=${IMAGEGEN_FIRMWARE:-/sys/class/dmi/id}
    block=${IMAGEGEN_BLOCK:-/sys/block}
    cat > "$run/found"
    rm -f "$run/target"
    : > "$run/matched"
    unfit=0
    wrong() { echo "$*"; unfit=1; }
    plain() { tr -d ' \\n\\000' | tr 'A-F' 'a-f'; }
    # Firmware and kernel keep some of the memory for themselves.
    wanted=$(imagegen-fact memory)
    if [ -n "$wanted" ] && [ "$1" -lt $((wanted / 8 * 7)) ]; then
      wrong "it has $1 bytes of memory, and the profile says $wanted"
    fi
    for fact in uuid serial; do
      wanted=$(imagegen-fact "$fact" | plain)
      [ -n "$wanted" ] || continue
      found=$(plain < "$firmware/product_$fact" 2> /dev/null)
      [ "$found" = "$wanted" ] || wrong "its firmware has the $fact ${found:-none}, and the profile says $wanted"
    done
    imagegen-fact disk > "$run/wanted"
    while read -r disk device serial bytes; do
      count=0
      # The volumes of one RAID controller and the namespaces of one NVMe disk share a serial number: the path decides then.
      sharing=$(cut -d ' ' -f 2 "$run/found" | grep -c -x -F -e "$serial")
      while read -r other number room; do
        [ "$serial" = - ] || [ "$number" = "$serial" ] || continue
        # A world wide name decides also if the disk that it names is missing, and another volume has the serial number.
        named=
        case $device in */wwn-0x* | */scsi-3* | */nvme-eui.*)
          named=$(cat "$block/$other/wwid" "$block/$other/device/wwid" 2> /dev/null | grep -E '^(naa|eui)[.]') ;;
        esac
        if [ "$serial" = - ] || [ "$sharing" -gt 1 ] || [ -n "$named" ]; then imagegen-is "$other" "$number" "$device" || continue; fi
        count=$((count + 1)) name=$other size=$room
      done < "$run/found"
      if [ "$count" = 1 ]; then
        if [ "$size" -lt "$bytes" ]; then
          wrong "disk $disk ($name) has $size bytes, and the profile says $bytes"
        elif grep -q " $name " "$run/matched"; then
          wrong "disk $disk ($name) is also another disk of the profile"
        else
          echo "$disk $name $device" >> "$run/matched"
          [ -e "$run/target" ] || echo "$name" > "$run/target"
        fi
      elif [ "$count" = 0 ] && [ "$sharing" = 1 ]; then
        wrong "disk $disk ($device) is not there; another disk has the serial number $serial"
      elif [ "$count" -gt 1 ] || [ "$sharing" -gt 1 ]; then
        wrong "several disks match disk $disk; set its device to a path with the world wide name"
      else
        if [ "$serial" != - ]; then
          wrong "disk $disk with serial number $serial is not there; there are: $(cut -d ' ' -f 2 "$run/found" | tr '\\n' ' ')"
        else
          wrong "disk $disk ($device) is not there; serial numbers: $(cut -d ' ' -f 2 "$run/found" | tr '\\n' ' ')"
        fi
      fi
    done < "$run/wanted"
    exit $unfit

    """
}
