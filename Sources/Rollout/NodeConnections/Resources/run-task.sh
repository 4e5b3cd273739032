#!/bin/sh
# run-task NAME SCRIPT DIRECTORY USER SECONDS [VARIABLE=VALUE]… -- [ARGUMENT]…: runs a task of a service. USER may be empty.
# The task may have variables of any name, and a PATH of its own: so these have a prefix, and programs are looked up first.
imagegen_name=$1 imagegen_script=$2 imagegen_user=$4 imagegen_seconds=$5
cd "$3" && imagegen_group=$(id -g "${imagegen_user:-root}") || exit
imagegen_timeout=$(command -v timeout) imagegen_setpriv=$(command -v setpriv)
shift 5
while [ "$1" != -- ]; do
  export "${1?}"
  shift
done
shift
set -- /bin/sh -euc "$imagegen_script" "$imagegen_name" "$@"
[ -z "$imagegen_user" ] || set -- "$imagegen_setpriv" --reuid "$imagegen_user" --regid "$imagegen_group" --init-groups "$@"
"$imagegen_timeout" --kill-after=10 "$imagegen_seconds" "$@" </dev/null
status=$?
[ $status != 124 ] || echo "killed after $imagegen_seconds s" >&2
# ssh keeps 255 for its own failures.
exit $((status == 255 ? 1 : status))
