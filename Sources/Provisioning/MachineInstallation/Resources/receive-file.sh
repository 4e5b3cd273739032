#!/bin/sh
# receive-file FILE BYTES DIGEST: prints `complete` once FILE.part has all bytes and has become FILE, or else how many of them
# are there.
file=$1
[ -d "${file%/*}" ] || { echo "${file%/*} is gone" >&2; exit 1; }
if [ ! -e "$file" ]; then
  have=$(stat -c %s "$file.part" 2> /dev/null) || have=0
  if [ "$have" -lt "$2" ]; then echo "$have"; exit; fi
  [ "$(sha256sum < "$file.part")" = "$3  -" ] || { rm -f "$file.part"; echo 0; exit; }
  mv "$file.part" "$file" || exit
fi
echo complete
