#!/bin/sh
# keep-secrets DIRECTORY BYTES [MARK=PATH | MARK]…: replaces the record of the node's secrets with standard input.
# MARK=PATH keeps a copy of a file, and MARK alone deletes one. Wherever this is cut off, the record's values are there.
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
cat >record.new
[ "$(stat -c %s record.new)" = "$size" ]
for word; do
  case $word in *=*) ;; *) continue ;; esac
  cat "${word#*=}" >value.new
  sync value.new
  mv -f value.new "values/${word%%=*}"
done
sync values record.new
mv -f record.new record
sync . ..
for word; do
  case $word in *=*) ;; *) rm -f "values/$word" ;; esac
done
