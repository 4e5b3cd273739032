#!/bin/sh
# run-task NAME SCRIPT DIRECTORY USER SECONDS [PLACE]… [VARIABLE]… -- [ARGUMENT]…: runs a task of a service. USER may be empty.
# A PLACE is `--directory PATH`, `--state PATH` for the user, or `--link TARGET PATH`, and is made if it is missing. In a mount
# namespace of its own, `--view RELEASE` shows a staged release, and then `--credential FILE PATH` is what systemd would pass.
# A VARIABLE is NAME=VALUE, or `--secret COUNT NAME FILE line|exact PART…` with COUNT parts: +TEXT, or the encoding in which the
# secret follows (none, url). Only builtins get a secret as an argument, so it is in no command line.
# The task may have variables of any name, and a PATH of its own: so these have a prefix, and programs are looked up first.
imagegen_name=$1 imagegen_script=$2 imagegen_directory=$3 imagegen_user=$4 imagegen_seconds=$5
imagegen_group=$(id -g "${imagegen_user:-root}") || exit
imagegen_timeout=$(command -v timeout) imagegen_setpriv=$(command -v setpriv)
shift 5
while :; do
  case $1 in
    --directory) (umask 022 && mkdir -p "$2"); shift 2 ;;
    --link) [ -e "$3" ] || [ ! -e "$2" ] || (umask 022 && mkdir -p "${3%/*}/" && ln -sfn "$2" "$3"); shift 3 ;;
    --state) [ -e "$2" ] || install -d -m 700 -o "${imagegen_user:-root}" -g "$imagegen_group" "$2" || exit; shift 2 ;;
    --view)
      imagegen-install view "$2" && mkdir -p /run/credentials && mount -t tmpfs -o mode=755 none /run/credentials || exit
      shift 2
      ;;
    --credential) install -D -m 400 -o "${imagegen_user:-root}" "$2" "$3" || exit; shift 3 ;;
    *) break ;;
  esac
done
cd "$imagegen_directory" || exit
if [ -n "$imagegen_user" ]; then
  HOME=$(getent passwd "$imagegen_user" | cut -d : -f 6)
  export HOME USER="$imagegen_user" LOGNAME="$imagegen_user"
fi

percent_encoded() {
  for byte in $(od -An -v -tx1 | tr a-f A-F); do
    case $byte in
      2[DE] | 3[0-9] | [46][!0] | [57][0-9A] | 5F | 7E) printf %b "\\0$((0x$byte / 64))$((0x$byte / 8 % 8))$((0x$byte % 8))" ;;
      *) printf %%%s "$byte" ;;
    esac
  done
}

# secret FILE line|exact
secret() {
  if [ "$2" = line ]; then line=$(cat "$1") && printf %s "${line%"$(printf '\r')"}"; else cat "$1"; fi
}

# assignment COUNT NAME FILE line|exact PART…: prints NAME=VALUE and a full stop, which protects final newlines.
assignment() {
  count=$1 file=$3 kind=$4
  printf %s= "$2"
  shift 4
  while [ $((count -= 1)) -ge 0 ]; do
    case $1 in
      +*) printf %s "${1#+}" ;;
      url) secret "$file" "$kind" | percent_encoded ;;
      *) [ "$(tr -cd '\0' <"$file" | wc -c)" = 0 ] && secret "$file" "$kind" || return ;;
    esac
    shift
  done
  echo .
}

while [ "$1" != -- ]; do
  if [ "$1" != --secret ]; then
    export "${1?}"
    shift
    continue
  fi
  shift
  if [ ! -f "$3" ]; then
    # A task that runs before the update which brings the secret may not need it.
    echo "$2 is not set: the node does not have $3 yet" >&2
  elif imagegen_value=$(assignment "$@") && [ "$(printf %s "$imagegen_value" | wc -c)" -le 131072 ]; then
    export "${imagegen_value%.}"
  else
    echo "$3 cannot be the value of $2: it contains a NUL byte, or is too long for the 128 KiB of a variable" >&2
    exit 1
  fi
  shift $(($1 + 4))
done
shift
set -- /bin/sh -euc "$imagegen_script" "$imagegen_name" "$@"
[ -z "$imagegen_user" ] || set -- "$imagegen_setpriv" --reuid "$imagegen_user" --regid "$imagegen_group" --init-groups "$@"
"$imagegen_timeout" --kill-after=10 "$imagegen_seconds" "$@"
status=$?
[ $status != 124 ] || echo "killed after $imagegen_seconds s" >&2
# ssh keeps 255 for its own failures.
exit $((status == 255 ? 1 : status))
