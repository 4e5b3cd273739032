#!/bin/sh
# Removes the links that systemd-tmpfiles has made for the programs and files of other NixOS systems. A system's own
# tmpfiles.d says which links it has, whichever version has generated it. Their paths have no spaces.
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
  [ ! -d "./${1##*/}.imagegen-kept" ] || mv -T "./${1##*/}.imagegen-kept" "./${1##*/}" || return
  while set -- "${1%/*}" "$2"; do
    case $1/ in "$2"?*) ;; "$2") case $1 in /opt/* | /run/imagegen-programs/*) ;; *) break ;; esac ;; *) break ;; esac
    case $declared in *" $1 "*) break ;; esac
    # It fails for one that is not empty.
    { cd .. && rmdir "./${1##*/}" 2>/dev/null; } || break
  done
}

# make_room PATH DIRECTORY: systemd-tmpfiles would delete a directory there, with all that an app has written into it.
make_room() {
  [ -d "$links_root$1" ] && [ ! -L "$links_root$1" ] && enter "$1" "$2" || return 0
  rmdir "./${1##*/}" 2>/dev/null && return
  printf '%s\n' "imagegen: $1 becomes a file, so what was written there moves to $1.imagegen-kept" >&2
  mv -T --backup=numbered "./${1##*/}" "./${1##*/}.imagegen-kept"
}

# prune_links SYSTEM: prepares for that system's systemd-tmpfiles.
prune_links() (
  export LC_ALL=C
  umask 022
  work=$(mktemp -d "$links_root/run/imagegen-links.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  tmpfiles_rules "$1" >"$work/rules" && own_links <"$work/rules" >"$work/wanted" &&
    declared=$(awk '$1 == "d" { printf " %s ", $2 }' "$work/rules") || exit
  running=$links_root/run/current-system nix=$links_root/nix/var/nix
  { [ ! -e "$links_record" ] || cat "$links_record"; } >"$work/earlier" || exit
  # Earlier versions keep no record. Only their systems need a search, which is slow among an app's data.
  if ! { [ -e "$links_record" ] && prunes_itself "$running" && prunes_itself "$nix/profiles/system"; }; then
    for other in "$1" "$running" "$nix"/profiles/system-*-link "$nix"/gcroots/imagegen-kept/*; do
      tmpfiles_rules "$other" >"$work/other" && own_links <"$work/other" | sort -u -o "$work/earlier" - "$work/earlier" || exit
    done
    forgotten_links "$work/earlier" >"$work/other" && cat "$work/other" >>"$work/earlier" || exit
  fi
  awk 'FILENAME == ARGV[1] { if ($1 ~ /^L/) done[$2] = 1; next } !done[$1]++' "$work/rules" "$work/earlier" >"$work/stale" || exit
  while read -r path directory _; do remove_link "$path" "$directory" || exit; done <"$work/stale"
  while read -r path directory _; do make_room "$path" "$directory" || exit; done <"$work/wanted"
  mkdir -p "${links_record%/*}" && cp "$work/wanted" "$links_record.new" && sync "$links_record.new" &&
    mv -f "$links_record.new" "$links_record"
)
