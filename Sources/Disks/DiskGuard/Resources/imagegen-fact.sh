#!/bin/sh
# imagegen-fact KEY: what the profile says of this node. Written by imagegen.
[ -r "${IMAGEGEN_NODE:=/etc/imagegen/node}" ] || exit 1
while read -r key value; do
  if [ "$key" = "$1" ]; then echo "$value"; fi
done < "$IMAGEGEN_NODE"
