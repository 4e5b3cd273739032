#!/bin/sh
# describe-units NEXT UNIT…: prints the files of each unit, and what else decides its HOME. It changes nothing.
# NEXT is the directory with the units of the next release, or empty if the node does not have that release.
#
#   active UNIT BASE64 NAME    a file that systemd has loaded for the unit
#   next UNIT BASE64 NAME      a file of the unit in NEXT
#   variable PATH LINE         the line of an environment file that sets HOME
#   account NAME:HOME
next=$1
shift

# print_file KEY PATH. A masked unit is not a file.
print_file() {
  [ -f "$2" ] || return 0
  text=$(base64 -w 0 "$2") || exit
  printf '%s %s %s %s\n' "$1" "$unit" "$text" "${2##*/}"
}

property() { printf '%s\n' "$properties" | sed -n "s/^$1=//p"; }
print_accounts() { cut -d : -f 1,6 | sed 's/^/account /'; }

[ -z "$next" ] || ls "$next/" >/dev/null || exit
print_accounts </etc/passwd
for unit; do
  properties=$(systemctl show --property=FragmentPath,DropInPaths,EnvironmentFiles,User -- "$unit") || exit
  for path in $(property FragmentPath) $(property DropInPaths); do print_file active "$path"; done
  for path in $(property EnvironmentFiles | cut -d ' ' -f 1); do
    [ -f "$path" ] || continue
    line=$(sed -n 's/^[[:space:]]*HOME=/HOME=/p' "$path") || exit
    [ -z "$line" ] || printf 'variable %s %s\n' "$path" "$(printf '%s\n' "$line" | tail -n 1)"
  done
  # The account may be in a directory service.
  user=$(property User)
  [ -z "$user" ] || getent passwd -- "$user" | print_accounts
  [ -n "$next" ] || continue
  # The files of an instance come after those of its template, which they replace.
  case $unit in *@*) names="${unit%%@*}@.service $unit" ;; *) names=$unit ;; esac
  for name in $names; do
    for path in "$next/$name" "$next/$name.d"/*.conf; do print_file next "$path"; done
  done
done
