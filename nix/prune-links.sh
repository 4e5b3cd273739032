#!/bin/sh
# Removes the links that systemd-tmpfiles has made for the programs and files of other NixOS systems. A system's own
# tmpfiles.d says which links it has, whichever version has generated it. Their paths have no spaces.
# It also makes the links to whole directories, since systemd-tmpfiles can replace a directory only by deleting its files.
links_root=${IMAGEGEN_ROOT-}
# The `own_links` of the last system, which may be gone by the next boot.
links_record=$links_root/var/lib/imagegen/links

prunes_itself() { [ -e "$1/etc/systemd/system/imagegen-links.service" ]; }

# tmpfiles_rules SYSTEM: its lines, without quotes and escapes.
tmpfiles_rules() {
  [ ! -d "$1/etc/tmpfiles.d" ] || find -L "$1/etc/tmpfiles.d" -name '*.conf' -type f -exec \
    sed -E -e "/^'/s/'([^']*)'/\\1/g" -e 's/^(\S+ )"(\S+)" /\1\2 /; s/\\(.)/\1/g; s/%%/%/g' {} +
}

# Reads rules, and prints `PATH DIRECTORY PACKAGE` for those that have the form of imagegen's. A configuration file has
# the package `-`. Two more forms come from tasks, which link what the system of an early version lacks.
own_links() {
  awk '$1 == "L+" && NF == 7 {
    directory = $2
    sub("/[^/]*$", "", directory)
    if ($7 == "/etc/imagegen" $2) print $2, directory "/", "-"
    if ($2 ~ "^/(s?bin|lib|lib64|usr|etc|nix|run|var/lib)/" && $2 !~ "^/(usr/local|run/imagegen-programs)/") next
    if (match($7, "/store/[a-z0-9]+-[^/]+/(bin/|libexec/[^/]+/?)")) {
      package = substr($7, RSTART + 40)
      sub("/.*", "", package)
    } else if (match($7, "^/run/(current-system/sw|imagegen-programs/[^/]+)/bin/")) {
      if ($3 != "found" || $2 !~ "^/opt/") next
      package = "*"
    } else next
    name = "/" substr($7, RSTART + RLENGTH)
    if (substr($2, length($2) - length(name) + 1) == name) directory = substr($2, 1, length($2) - length(name))
    print $2, directory "/", package
  }'
}

# forgotten_links LINKS: what any release of their packages has left in their directories. A link that an app has made leads to
# another package, or to a file of another name.
forgotten_links() {
  awk '$3 != "-" && !seen[$2]++ { print $2 }' "$1" | while read -r directory; do
    [ ! -d "$links_root$directory" ] ||
      find "$links_root$directory" -ignore_readdir_race -xdev -type l -user "$(id -u)" ! -path '*[[:space:]]*' \
        ! -lname '*[[:space:]]*' -printf 'L+ %p found - - - %l\n' || exit
  done >"$1.found" || return
  sed "s|^L+ $links_root|L+ |" "$1.found" | own_links |
    awk 'FILENAME != "-" { known[$2, $3]; known[$2, "*"]; next } $3 == "-" || ($2, $3) in known' "$1" -
}

# enter PATH DIRECTORY: goes to its parent, unless that is missing or an app has put a link on the way from DIRECTORY.
enter() {
  [ -d "$links_root${1%/*}/" ] && cd -P "$links_root$2" || return
  set -- "${PWD%/}/${1#"$2"}"
  cd -P "${1%/*}/" && [ "${PWD%/}" = "${1%/*}" ]
}

# remove_link PATH DIRECTORY: also with the directories that were there only for it.
remove_link() {
  enter "$1" "$2" && [ -L "./${1##*/}" ] || return 0
  case $(readlink "./${1##*/}") in */store/* | /etc/imagegen/* | /run/current-system/* | /run/imagegen-programs/*) ;; *) return 0 ;; esac
  rm "./${1##*/}" || return
  [ ! -e "./${1##*/}.imagegen-kept" ] || mv -T "./${1##*/}.imagegen-kept" "./${1##*/}" || return
  while set -- "${1%/*}" "$2"; do
    case $1/ in "$2"?*) ;; "$2") case $1 in /opt/* | /run/imagegen-programs/*) ;; *) break ;; esac ;; *) break ;; esac
    case $declared in *" $1 "*) break ;; esac
    # It fails for one that is not empty.
    { cd .. && rmdir "./${1##*/}" 2>/dev/null; } || break
  done
}

# make_room PATH DIRECTORY: systemd-tmpfiles would delete what an app has written there.
make_room() {
  [ -e "$links_root$1" ] && [ ! -L "$links_root$1" ] && enter "$1" "$2" || return 0
  rmdir "./${1##*/}" 2>/dev/null && return
  printf '%s\n' "imagegen: $1 becomes a link, so what was written there moves to $1.imagegen-kept" >&2
  mv -T --backup=numbered "./${1##*/}" "./${1##*/}.imagegen-kept"
}

# directory_rules RULES: prints `PATH TARGET` for each link to a directory of one of the system's programs.
directory_rules() {
  awk 'FNR == NR { if ($2 ~ "^/run/imagegen-programs/") programs[$7 "/"]; next }
    $1 == "L" && NF == 7 { for (program in programs) if (index($7 "/", program) == 1) print $2, $7 }' "$1" "$1"
}

# foreign_entries PATH TARGET: prints what a single link at PATH would hide, on the disk and in the rules of other modules.
foreign_entries() {
  LINK=$1 awk 'index($2 "/", ENVIRON["LINK"] "/") == 1 && count++' "$work/rules" || return
  [ -d "$links_root$1" ] || return 0
  case $(readlink -f "$links_root$1") in "${2%%/store/*}"/store/*) return 0 ;; esac
  if [ -L "$links_root$1" ] || [ "$(stat -c %m "$links_root$1")" = "$links_root$1" ]; then printf '%s\n' "$1" && return; fi
  find "$links_root$1" -mindepth 1 -ignore_readdir_race -type l -printf '%P\n' -o \( ! -type d -o -empty \) -print -quit >"$work/entries" &&
    LINK=$1 awk 'FILENAME == ARGV[1] { ours[$1]; next } !((ENVIRON["LINK"] "/" $0) in ours)' "$work/earlier" "$work/entries"
}

# directory_links PATH TARGET: prints a rule for the directory, or one for each of its files if PATH has foreign ones.
directory_links() {
  foreign=$(foreign_entries "$1" "$2") || return
  [ -n "$foreign" ] || { printf 'L+ %s - - - - %s\n' "$1" "$2" && return; }
  printf '%s\n' "imagegen: $1 has files that are not the program's, so each file gets a link of its own" >&2
  find "$2" ! -type d -printf '%P %p\n' >"$work/entries" &&
    LINK=$1 awk '{ print "L+", ENVIRON["LINK"] "/" $1, "- - - -", $2 }' "$work/entries"
}

# make_parents PATH DIRECTORY: like `enter`, but it creates what is missing.
make_parents() {
  if [ ! -d "$links_root${1%/*}" ]; then
    if [ "${1%/*}/" = "$2" ]; then mkdir -p "$links_root$2"; else make_parents "${1%/*}" "$2" && mkdir "./$(basename "${1%/*}")"; fi || return
  fi
  enter "$1" "$2"
}

# make_link PATH DIRECTORY TARGET
make_link() {
  make_parents "$1" "$2" || { printf '%s\n' "imagegen: cannot link $1; move away the file or link that is on its path" >&2 && return; }
  ln -sfT "$3" "./${1##*/}"
}

# prune_links SYSTEM: prepares for that system's systemd-tmpfiles.
prune_links() (
  export LC_ALL=C
  umask 022
  work=$(mktemp -d "$links_root/run/imagegen-links.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  tmpfiles_rules "$1" >"$work/rules" && directory_rules "$work/rules" >"$work/directories" &&
    declared=$(awk '$1 == "d" { printf " %s ", $2 }' "$work/rules") || exit
  running=$links_root/run/current-system nix=$links_root/nix/var/nix
  { [ ! -e "$links_record" ] || cat "$links_record"; } >"$work/earlier" || exit
  # Earlier versions keep no record. Only their systems need a search, which is slow among an app's data.
  if ! { [ -e "$links_record" ] && prunes_itself "$running" && prunes_itself "$nix/profiles/system"; }; then
    for other in "$1" "$running" "$nix"/profiles/system-*-link "$nix"/gcroots/imagegen-kept/*; do
      tmpfiles_rules "$other" >"$work/other" || exit
      directory_rules "$work/other" | sed 's/ / - - - - /; s/^/L+ /' | cat - "$work/other" | own_links |
        sort -u -o "$work/earlier" - "$work/earlier" || exit
    done
    forgotten_links "$work/earlier" >"$work/other" && cat "$work/other" >>"$work/earlier" || exit
  fi
  while read -r path target; do directory_links "$path" "$target" || exit; done <"$work/directories" >"$work/added"
  awk 'FILENAME == ARGV[1] { replaced[$1]; next } $1 != "L" || !($2 in replaced)' "$work/directories" "$work/rules" "$work/added" >"$work/all" &&
    own_links <"$work/all" >"$work/wanted" || exit
  awk 'FILENAME == ARGV[1] { if ($1 ~ /^L/) done[$2] = 1; next } !done[$1]++' "$work/all" "$work/earlier" >"$work/stale" || exit
  while read -r path directory _; do remove_link "$path" "$directory" || exit; done <"$work/stale"
  while read -r path directory _; do make_room "$path" "$directory" || exit; done <"$work/wanted"
  mkdir -p "${links_record%/*}" && cp "$work/wanted" "$links_record.new" && sync "$links_record.new" &&
    mv -f "$links_record.new" "$links_record" || exit
  own_links <"$work/added" | paste -d ' ' - "$work/added" | while read -r path directory _ _ _ _ _ _ _ target; do
    make_link "$path" "$directory" "$target" || exit
  done
)
