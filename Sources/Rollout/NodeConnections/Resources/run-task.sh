#!/bin/sh
# run-task NAME SCRIPT DIRECTORY USER SECONDS [IDENTITY]… [PLACE]… [VARIABLE]… -- [ARGUMENT]…: runs a task of a service. USER may be empty.
# An IDENTITY is `--dynamic`, if systemd allocates USER; `--like UNIT`, for that unit's user instead, if the node has the unit;
# `--private DIRECTORY` for each one below /var/lib that a dynamic user has; or `--owner UNIT`, for whose user `--state` is made.
# `--writes PATH` among them refuses the task while a file system that fstab has for that path is not mounted.
# With `--console UNIT`, the ARGUMENTs are a command that takes the place of SCRIPT. It has no time limit, and gets the user, the
# directories and the variables of that unit, unless UNIT is empty.
# A PLACE is `--directory PATH`, `--state PATH` for the user, or `--link TARGET PATH`, and is made if it is missing. In a mount
# namespace of its own, `--view RELEASE` shows a staged release or NixOS system, or `--credentials DIRECTORY` copies those of a running unit.
# After either, `--credential FILE PATH` is what systemd would pass, and `--read-only DIRECTORY` protects that.
# `--tree PACKAGE EXECUTABLE DIRECTORY` is a PLACE too: the directory of a program on NixOS, with which the PATH ends.
# So is `--path-of UNIT`: the task's PATH begins with that of the unit, unless a VARIABLE sets it.
# A VARIABLE is NAME=VALUE, or `--secret COUNT NAME FILE line|exact PART…` with COUNT parts: +TEXT, or the encoding in which the
# secret follows (none, url). Only builtins get a secret as an argument, so it is in no command line.
# The task may have variables of any name, and a PATH of its own: so these have a prefix, and programs are looked up first.
imagegen_name=$1 imagegen_script=$2 imagegen_directory=$3 imagegen_user=$4 imagegen_seconds=$5
imagegen_timeout=$(command -v timeout) imagegen_setpriv=$(command -v setpriv)
imagegen_dynamic=no imagegen_private='' imagegen_owner='' imagegen_mode=700
imagegen_console=no imagegen_unit='' imagegen_unit_group='' imagegen_state_mode=0700 imagegen_unit_path=''
shift 5

property() { systemctl show --value --property="$2" -- "$1"; }

take_from_unit() {
  imagegen_value=$(property "$imagegen_unit" LoadState) || exit
  if [ "$imagegen_value" != loaded ]; then
    echo "imagegen: the node's $imagegen_unit is $imagegen_value; deploy the service first" >&2
    exit 1
  fi
  imagegen_value=$(property "$imagegen_unit" User) && imagegen_user=${imagegen_value:-$imagegen_user} &&
    imagegen_unit_group=$(property "$imagegen_unit" Group) && imagegen_dynamic=$(property "$imagegen_unit" DynamicUser) &&
    imagegen_private=$(property "$imagegen_unit" StateDirectory) &&
    imagegen_state_mode=$(property "$imagegen_unit" StateDirectoryMode) &&
    imagegen_directory=$(property "$imagegen_unit" WorkingDirectory) || exit
  # `!` marks one that may be missing.
  imagegen_value=${imagegen_directory#!}
  [ "$imagegen_value" != '~' ] || imagegen_value=$(getent passwd "${imagegen_user:-root}" | cut -d : -f 6)
  case $imagegen_directory in !*) [ -d "$imagegen_value" ] || imagegen_value=/ ;; esac
  imagegen_directory=${imagegen_value:-/}
}

# To look inside an automount point mounts its file system, or fails.
require_mounts() (
  findmnt --fstab --list --nocanonicalize --noheadings --output TARGET 2>/dev/null | while read -r place; do
    case $1/ in "$place"/*) ;; *) continue ;; esac
    ! findmnt --fstab --nocanonicalize --options +noauto --mountpoint "$place" >/dev/null || continue
    mountpoint -q "$place/." || { echo "imagegen: $1 is on $place, which is not mounted" >&2 && exit 1; }
  done
)

while :; do
  case $1 in
    --writes) require_mounts "$2" || exit; shift 2 ;;
    --console) imagegen_console=yes imagegen_unit=$2; shift 2; [ -z "$imagegen_unit" ] || take_from_unit ;;
    --dynamic) imagegen_dynamic=yes; shift ;;
    --like)
      if [ "$(property "$2" LoadState)" = loaded ]; then
        imagegen_user=$(property "$2" User) && imagegen_dynamic=$(property "$2" DynamicUser) || exit
      fi
      shift 2
      ;;
    --private) imagegen_private="$imagegen_private $2"; shift 2 ;;
    --owner) imagegen_owner=$(property "$2" User) imagegen_mode=755; shift 2 ;;
    *) break ;;
  esac
done

# Only root can pass /var/lib/private. systemd 257 and later leave the files there to `nobody`, and map that to the user.
show_private() (
  umask 022
  cd /var/lib/private && mount -t tmpfs -o mode=755 none /var/lib/private || exit
  for directory in $imagegen_private; do
    options=bind owner=$(stat -c %u:%g "./$directory") || exit
    [ "${owner%:*}" = "$imagegen_id" ] ||
      options="bind,X-mount.idmap=u:${owner%:*}:$imagegen_id:1 g:${owner#*:}:$imagegen_group:1"
    mkdir -p "/var/lib/private/$directory" &&
      mount --no-canonicalize -o "$options" "./$directory" "/var/lib/private/$directory" || exit
  done
)

if [ "$imagegen_dynamic" = yes ]; then
  # A unit with the same user and directories keeps both for as long as this script runs, whatever the service does.
  imagegen_holder=imagegen-task-$$.service imagegen_groups=--clear-groups
  systemd-run --quiet --collect --unit=$imagegen_holder --service-type=exec --description="imagegen: user of $imagegen_name" \
    --property=DynamicUser=yes --property="User=$imagegen_user" --property="StateDirectory=${imagegen_private# }" \
    --property="Group=$imagegen_unit_group" --property="StateDirectoryMode=$imagegen_state_mode" \
    "$(command -v tail)" --pid=$$ --sleep-interval=0.2 -f /dev/null || exit
  imagegen_id=$(property $imagegen_holder UID) && imagegen_group=$(property $imagegen_holder GID) || exit
  [ -z "$imagegen_private" ] || show_private || exit
else
  imagegen_groups=--init-groups
  imagegen_id=$(id -u "${imagegen_user:-root}") && imagegen_group=$(id -g "${imagegen_user:-root}") || exit
  imagegen_group=${imagegen_unit_group:-$imagegen_group}
fi

# A service that runs may have more than its profile knows, and one that restarts takes its own away.
copy_credentials() (
  umask 022
  mkdir -p /run/credentials && cd /run/credentials && mount -t tmpfs -o mode=755 none /run/credentials || exit
  for file in ".${1#/run/credentials}"*; do
    [ ! -f "$file" ] || install -D -m 400 -o "$imagegen_id" "$file" "/run/credentials/$file" || exit
  done
)

make_state() {
  [ -z "$imagegen_owner" ] || set -- "$1" "$imagegen_owner" "$(id -g "$imagegen_owner")"
  install -d -m $imagegen_mode -o "${2:-$imagegen_id}" -g "${3:-$imagegen_group}" "$1"
}

# A system of an earlier version lacks the link, and has the directory as `bin` of the package.
link_tree() (
  umask 022
  file=$(readlink -e "$2") || exit 0
  case ${file#/nix/store/*-} in "$1"/bin/*) mkdir -p "${3%/*}" && ln -sfn "${file%%/bin/*}/bin" "$3" ;; esac
)

while :; do
  case $1 in
    --tree) link_tree "$2" "$3" "$4" || exit; PATH=$PATH:$4; shift 4 ;;
    --path-of)
      imagegen_value=$(property "$2" Environment) || exit
      imagegen_unit_path=$(printf %s "$imagegen_value" | sed -E 's/"([^"\\]|\\.)*"//g' | tr ' ' '\n' | sed -n 's/^PATH=//p')
      shift 2
      ;;
    --directory) (umask 022 && mkdir -p "$2"); shift 2 ;;
    --link) [ -e "$3" ] || [ ! -e "$2" ] || (umask 022 && mkdir -p "${3%/*}/" && ln -sfn "$2" "$3"); shift 3 ;;
    --state) [ -e "$2" ] || make_state "$2" || exit; shift 2 ;;
    --view)
      case $2 in /*) show_system "$2" ;; *) imagegen-install view "$2" ;; esac || exit
      mkdir -p /run/credentials && mount -t tmpfs -o mode=755 none /run/credentials || exit
      shift 2
      ;;
    --read-only) [ ! -d "$2" ] || mount --bind -o ro "$2" "$2" || exit; shift 2 ;;
    --credentials) copy_credentials "$2" || exit; shift 2 ;;
    --credential)
      if [ $imagegen_console = yes ] && [ ! -f "$2" ]; then
        echo "imagegen: the node does not have $2 yet" >&2
      else
        [ -e "$3" ] || install -D -m 400 -o "$imagegen_id" "$2" "$3" || exit
      fi
      shift 3
      ;;
    *) break ;;
  esac
done
cd "$imagegen_directory" || exit
if [ -n "$imagegen_user" ]; then
  HOME=$(getent passwd "$imagegen_user" | cut -d : -f 6)
  export HOME="${HOME:-/}" USER="$imagegen_user" LOGNAME="$imagegen_user"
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
    case $1 in PATH=*) imagegen_unit_path='' ;; esac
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

# directories VARIABLE PROPERTY BASE: prints the assignment with which systemd names them.
directories() {
  names=$(property "$imagegen_unit" "$2") || return
  [ -z "$names" ] || printf '%s=%s ' "$1" "$(for name in $names; do echo "$3/$name"; done | paste -s -d :)"
}

# write_variables FILE: only systemd reads its settings and files as systemd does, so a unit with the same ones prints them.
write_variables() (
  output=$1 credentials=/run/credentials/$imagegen_unit state=/var/lib
  [ "$imagegen_dynamic" = no ] || state=/var/lib/private
  places=$(directories STATE_DIRECTORY StateDirectory $state && directories RUNTIME_DIRECTORY RuntimeDirectory /run &&
    directories CACHE_DIRECTORY CacheDirectory /var/cache && directories LOGS_DIRECTORY LogsDirectory /var/log &&
    directories CONFIGURATION_DIRECTORY ConfigurationDirectory /etc) &&
    own=$(property "$imagegen_unit" Environment) && files=$(property "$imagegen_unit" EnvironmentFiles) || exit
  # `show` quotes for a shell, and with that two characters that systemd does not.
  # shellcheck disable=SC2016
  set -- --property="Environment=$(printf %s "$places$own" | sed -E 's/\\([$`])|(\\.)/\1\2/g')"
  [ ! -d "$credentials" ] || set -- --setenv="CREDENTIALS_DIRECTORY=$credentials" "$@"
  set -f
  IFS='
'
  for file in $files; do
    case $file in *'=yes)' | *[*?]*) ;; *) [ -e "${file% (*}" ] || echo "imagegen: ${file% (*} is missing, with its variables" >&2 ;; esac
    set -- "$@" --property="EnvironmentFile=-${file% (*}"
  done
  systemd-run --quiet --collect --service-type=oneshot --description="imagegen: variables of $imagegen_name" "$@" \
    --property="DynamicUser=$imagegen_dynamic" --property="User=$imagegen_user" --property="Group=$imagegen_unit_group" \
    --property="StandardOutput=file:$output" --property=StandardError=journal /bin/sh -c \
    'unset INVOCATION_ID JOURNAL_STREAM SYSTEMD_EXEC_PID MEMORY_PRESSURE_WATCH MEMORY_PRESSURE_WRITE PWD OLDPWD; export -p'
)

if [ $imagegen_console = no ]; then
  PATH=${imagegen_unit_path:+$imagegen_unit_path:}$PATH
  set -- /bin/sh -euc "$imagegen_script" "$imagegen_name" "$@"
elif [ -n "$imagegen_unit" ]; then
  imagegen_value=$(mktemp /run/imagegen-variables.XXXXXX) || exit
  write_variables "$imagegen_value" && exec 4<"$imagegen_value"
  status=$?
  rm -f "$imagegen_value"
  [ $status = 0 ] || exit $status
  # The service's user has written them, so only that user reads them. A unit of NixOS has hardly any program in its PATH.
  # shellcheck disable=SC2016
  set -- /bin/sh -c 'imagegen_path=$PATH; eval "$(cat <&4)"; [ ! -e /etc/NIXOS ] || PATH=$PATH:$imagegen_path; exec "$@" 3<&- 4<&-' \
    "$imagegen_name" "$@"
  imagegen_value=$(property "$imagegen_unit" UMask) && umask "$imagegen_value" &&
    imagegen_value=$(property "$imagegen_unit" SupplementaryGroups) || exit
  # The unit's group takes the place of the account's first one.
  [ "$imagegen_dynamic" = yes ] || imagegen_value="$imagegen_value $(id -G "${imagegen_user:-root}" | cut -s -d ' ' -f 2-)"
  imagegen_groups=--groups=$(echo "$imagegen_group $imagegen_value" | xargs | tr ' ' ,)
fi
[ "$imagegen_id" = 0 ] || set -- "$imagegen_setpriv" --reuid "$imagegen_id" --regid "$imagegen_group" "$imagegen_groups" "$@"
if [ $imagegen_console = yes ]; then
  unset OLDPWD
  # This shell stays: ssh would report a command that a signal has ended as a lost connection.
  trap : INT QUIT
  "$@"
  exit
fi
"$imagegen_timeout" --kill-after=10 "$imagegen_seconds" "$@"
status=$?
[ $status != 124 ] || echo "killed after $imagegen_seconds s" >&2
# ssh keeps 255 for its own failures.
exit $((status == 255 ? 1 : status))
