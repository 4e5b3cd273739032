#!/bin/sh
# Shows a task the NixOS system that the node is about to switch to. The task has a mount namespace of its own, so nothing
# changes for the running services. prune-links.sh comes before this script, and run-task.sh after it.
: "${staged_secrets:?}"
view_layers=/run/imagegen-view

# cover DIRECTORY NAME: mounts a directory in memory on it, which has the same entries except for NAME.
cover() {
  layer=$(mktemp -d -p $view_layers) && chmod --reference="$1" "$layer" && chown --reference="$1" "$layer" &&
    find "$1/" -mindepth 1 -maxdepth 1 -type l -exec cp -P -t "$layer" {} + && rm -f "$layer/$2" &&
    find "$1/" -mindepth 1 -maxdepth 1 ! -type l -printf '%f\n' >$view_layers/entries || return
  while IFS= read -r entry; do
    [ "$entry" != "$2" ] || continue
    if [ -d "$1/$entry" ]; then mkdir "$layer/$entry"; else touch "$layer/$entry"; fi &&
      mount --rbind "$1/$entry" "$layer/$entry" || return
  done <$view_layers/entries
  mount --rbind "$layer" "$1"
}

is_covered() { [ "$(stat -L -c %d "$1")" = "$(stat -c %d $view_layers)" ]; }

# vacate PATH: hides what is there, so that something else can be created in its place.
vacate() {
  # Neither / nor /run can be covered, so their new directories are real.
  case ${1%/*/*} in
    '' | /run) mkdir -p "${1%/*}/" ;;
    *) [ -d "${1%/*}" ] || { vacate "${1%/*}" && mkdir "${1%/*}"; } ;;
  esac || return
  # In a covered directory, every entry but a link is a mount point, and cannot be deleted.
  if is_covered "${1%/*}" && { [ -L "$1" ] || [ ! -e "$1" ]; }; then rm -f "$1"; else cover "${1%/*}" "${1##*/}"; fi
}

# show_copy FILE PATH: a file that is there is covered, so that its directory stays writable.
show_copy() {
  if [ -f "$2" ] && [ ! -L "$2" ]; then
    copy=$(mktemp -p $view_layers) && cp -L --preserve=mode "$1" "$copy" && chown --reference="$2" "$copy" && mount --bind "$copy" "$2"
  else
    vacate "$2" && cp -L --preserve=mode "$1" "$2"
  fi
}

# program_links SYSTEM: prints `PATH TARGET` for each link to a program or a configuration file of its services.
program_links() {
  tmpfiles_rules "$1" >$view_layers/rules && directory_rules $view_layers/rules &&
    own_links <$view_layers/rules | awk 'FILENAME == "-" { own[$1]; next } $1 == "L+" && $2 in own { print $2, $7 }' - $view_layers/rules
}

show_links() {
  program_links /run/current-system >$view_layers/old && program_links "$1" >$view_layers/new || return
  awk 'FILENAME == ARGV[1] { kept[$1]; next } !($1 in kept) { print $1 }' $view_layers/new $view_layers/old |
    while read -r path; do [ ! -L "$path" ] || vacate "$path" || exit; done || return
  while read -r path target; do
    [ "$(readlink "$path")" = "$target" ] || { vacate "$path" && ln -s "$target" "$path"; } || return
  done <$view_layers/new
}

# As in NixOS's setup-etc.pl, a file with a mode of its own is a copy, and every other one is a link.
show_etc() {
  find "$1/etc/" ! -type d -printf '%P\n' >$view_layers/files || return
  while IFS= read -r name; do
    source=$1/etc/$name earlier=/run/current-system/etc/$name
    case $name in *.mode | *.uid | *.gid) [ ! -e "${source%.*}" ] || continue ;; esac
    # shellcheck disable=SC3013  # Every sh of NixOS has -ef.
    if [ "$source" -ef "$earlier" ] || { [ -f "$source" ] && cmp -s "$source" "$earlier"; }; then continue; fi
    mode=$(cat "$source.mode" 2>/dev/null)
    case $mode in
      [0-7]*)
        show_copy "$source" "/etc/$name" && chmod "$mode" "/etc/$name" || return
        # The account of another service may come only with the switch.
        chown "$(cat "$source.uid"):$(cat "$source.gid")" "/etc/$name" 2>/dev/null || :
        ;;
      *) vacate "/etc/$name" && ln -s "$source" "/etc/$name" || return ;;
    esac
  done <$view_layers/files
}

show_secrets() {
  [ -d "$staged_secrets" ] || return 0
  find "$staged_secrets" -type f -printf '/%P\n' >$view_layers/files || return
  while IFS= read -r path; do
    ! cmp -s "$staged_secrets$path" "$path" || continue
    show_copy "$staged_secrets$path" "$path" || return
    owner=$(tmpfiles_rules "$1" | SECRET=$path awk '$1 == "z" && $2 == ENVIRON["SECRET"] { print $4 ":" $5 }')
    [ -z "$owner" ] || chown "$owner" "$path" 2>/dev/null || :
  done <$view_layers/files
}

# show_system SYSTEM: what has been covered becomes read-only, so that nothing is written to memory and lost.
show_system() (
  umask 022
  running=$(readlink -f /run/current-system)
  [ "$running" != "$1" ] || [ -d "$staged_secrets" ] || exit 0
  mkdir -p $view_layers && mount -t tmpfs -o mode=700 none $view_layers &&
    show_links "$1" && show_etc "$1" && show_secrets "$1" && mount -o remount,ro $view_layers || exit
  [ "$running" = "$1" ] || mount --bind "$1" "$running"
)
