#!/bin/sh
# imagegen-fetch DIGEST NAME without a boot server: takes a file from the medium, or waits until ssh has brought all of it,
# and checks it. Written by imagegen.
file=${IMAGEGEN_INCOMING:-/install/incoming}/$2
if [ "$(imagegen-fact source)" = medium ]; then
  # Into memory: a read error must show before the wipe.
  cp "$file" "$2" || { echo "cannot read $2 from the ISO image; write the image to the stick or disc again" >&2; exit 1; }
else
  until [ -e "$file" ]; do sleep 1; done
  ln "$file" "$2" || exit
fi
[ "$(sha256sum < "$2")" = "$1  -" ] || { rm -f "$2"; echo "$2 is not the file that this installer was made with" >&2; exit 1; }
