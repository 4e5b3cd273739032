#!/bin/sh
# imagegen-report: says which machine this is, and whether it is what the profile says. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
node=$(imagegen-fact node || echo unknown)
mac=$(cat "$run/mac" 2> /dev/null || echo none)
# Numbers of firmware may hold anything.
plain() { tr -d ' \n\000' | tr -c 'A-Za-z0-9._:-' '_'; }
uuid=$(cat /sys/class/dmi/id/product_uuid 2> /dev/null | plain)
serial=$(cat /sys/class/dmi/id/product_serial 2> /dev/null | plain)
memory=$(($(sed -n 's/^MemTotal: *\([0-9]*\) kB$/\1/p' /proc/meminfo) * 1024))
# The operator connects to an address of the profile, so that comes before a lease.
addresses=$(ip -o addr show scope global | sed -n '/dadfailed/!s/.* inet6* \([^ /]*\).*/\1/p')
own=$(sed -n 's|^address [^ ]* \([^/]*\).*|\1|p' /etc/imagegen/links 2> /dev/null)
address=$({ echo "$own" | grep -x -F -e "$addresses"; echo "$addresses"; } | grep -m 1 .)
imagegen-disks > "$run/disks"
imagegen-fit "$memory" < "$run/disks" > "$run/fit" && fit=yes || fit=no
imagegen-say "IMAGEGEN-IDENTITY fleet=$(imagegen-fact fleet) node=$node host=$(hostname) mac=$mac" \
  "address=${address:-none} uuid=${uuid:-none} serial=${serial:-none}" \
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
disks=$(tr ' \n' ':,' < "$run/disks")
mark=
if [ -s "$run/target" ]; then
  mark=$(imagegen-mark "$(cat "$run/target")" | sed -n 's/^IMAGEGEN-\(NONCE\|NUMBER\|STATE\) //p' | tr '\n' '.')
fi
query() { tr -d '\n' | tr -c 'A-Za-z0-9._:,/-' + | cut -c 1-2000; }
listed() { sed -n "s/^$1 \([^ ]*\).*/\1,/p" "$run/inventory" | query; }
if [ -d /sys/firmware/efi ]; then more=firmware=uefi; else more=firmware=bios; fi
more="$more&product=$(cat /sys/class/dmi/id/product_name 2> /dev/null | query)&key=$key"
more="$more&address=$address&conflicts=$(cat "$run/conflicts" 2> /dev/null | tr '\n' , | query)"
more="$more&reason=$(imagegen-quote "$(head -n 1 "$run/fit")")"
more="$more&links=$(listed LINK)&undriven=$(listed UNDRIVEN)&removable=$(listed REMOVABLE)"
imagegen-tell fit "fit=$fit&mac=$mac&uuid=$uuid&serial=$serial&memory=$memory&disks=$(echo "${disks%,}" | query)&mark=${mark:-none}&$more"
# The report of a finished installation may have been lost: the machine would stay armed forever.
imagegen-installed --again
