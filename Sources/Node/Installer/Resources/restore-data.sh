#!/bin/sh
# restore-data VERB DIRECTORY [ARGUMENT]: what the installer does to a data directory around a restore.
exec 2>&1
set -eu
umask 022
private=/var/lib/private/${2#/var/lib/}

# contents ACTION…: all but the links of a release.
contents() { find . -xdev -depth -mindepth 1 ! -path './lost+found' ! -lname '/etc/imagegen/current/*' "$@"; }

case $1 in
  end-task) [ "$(systemctl show --value --property=ActiveState "$3")" = inactive ] || systemctl stop "$3"; exit ;;
  sync) exec sync ;;
  create) [ -e "$2" ] || { mkdir -p "${2%/*}/" && mkdir -m 700 "$(realpath -m "$2")"; }; exit ;;
  give)
    # An account cannot pass /var/lib/private, and systemd moves the directory only when the service starts.
    if [ "$3" != root ] && [ -d "$private" ] && { [ "$(realpath -m "$2")" = "$private" ] || [ ! -e "$2" ]; }; then
      rm -f "$2"
      mv -T "$private" "$2"
    fi
    ;;
esac
[ -d "$2" ] || exit 0
cd -P "$2"
case $1 in
  find-file) contents -type f -print -quit ;;
  # Nothing is deleted: the operator may have put these files there, or mounted a disk, since the restore was ordered.
  set-aside)
    file=$(contents -type f -print -quit)
    if [ -n "$file" ]; then
      copy=$(mktemp -d "$PWD.unfinished.XXXX")
      cp -alx . "$copy/data" 2>/dev/null || cp -ax . "$copy/data" || { rm -rf "$copy" && exit 1; }
      sync
      echo "what was in $2 is now in $copy/data; delete that if you do not need it"
    fi
    contents \( ! -type d -o -empty \) -delete
    ;;
  give) chown -R -P -h "$3:" . ;;
  give-to-owner) chown -R -P -h --reference=. . ;;
esac
