#!/bin/sh
# keep-secrets DIRECTORY BYTES [MARK=PATH | MARK | /PATH | add-tried | drop-tried]…: replaces the record of the node's secrets with
# standard input. MARK=PATH keeps a copy of a file, MARK alone deletes one, and /PATH deletes a file of the node. For add-tried, a
# tar archive follows the record. Wherever this is cut off, the record's values are there.
set -e
directory=$1 size=$2
shift 2
(umask 022 && mkdir -p "${directory%/*}")
umask 077
mkdir -p "$directory/values"
cd "$directory"
exec 9<.
flock 9
trap 'rm -f record.new value.new' EXIT
head -c "$size" >record.new
[ "$(stat -c %s record.new)" = "$size" ]
for word; do
  case $word in
    /*) rm -f "$word" ;;
    add-tried) mkdir -p tried; tar -C tried --no-same-owner -xf - ;;
    drop-tried) rm -rf tried ;;
    *=*) cat "${word#*=}" >value.new; sync value.new; mv -f value.new "values/${word%%=*}" ;;
  esac
done
sync values record.new
mv -f record.new record
sync . ..
for word; do
  case $word in /* | *-tried | *=*) ;; *) rm -f "values/$word" ;; esac
done
