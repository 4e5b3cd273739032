#!/bin/sh
# count-skeleton DIRECTORY…: prints `skeleton FILES` for each, which is how many of its files are those of every new home.
for directory; do
  count=$([ ! -d /etc/skel ] || find /etc/skel/ -type f -printf '%P\n' | while IFS= read -r name; do
    [ -L "$directory/$name" ] || ! cmp -s "/etc/skel/$name" "$directory/$name" || echo "$name"
  done | wc -l)
  echo "skeleton ${count:-0}"
done
