#!/bin/sh
# imagegen-fetch DIGEST NAME: downloads a file of the boot server's store into the working directory, and checks it.
# Written by imagegen.
server=$(cat "${IMAGEGEN_RUN:-/run/imagegen}/server")
timeout 1800 wget -q -O "$2" "http://$server/store/sha256/$(echo "$1" | cut -c 1-2)/$1/$2" ||
  { echo "cannot download $2 from $server" >&2; exit 1; }
[ "$(sha256sum < "$2")" = "$1  -" ] || { rm -f "$2"; echo "$2 from $server is not the published file" >&2; exit 1; }
