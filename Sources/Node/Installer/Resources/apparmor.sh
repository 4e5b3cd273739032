#!/bin/sh
# apparmor VERB [FILE]…: all that the installer asks of AppArmor. A verb that fails prints the cause.
kernel=/sys/kernel/security/apparmor/profiles
PATH=$PATH:/usr/sbin:/sbin

# survey: prints `loaded FILE` for each file with a profile that the kernel enforces, and `broken FILE` for each that mentions
# one and that the parser refuses. What the host has not loaded stays unloaded.
survey() {
  [ -e $kernel ] && command -v apparmor_parser >/dev/null || return 0
  # The profile of our containers has no file.
  lacking=$(sed -n '/^imagegen-container-/d; s/\(\/\/.*\)\? (\(enforce\|kill\))$//p' $kernel 2>&1) || { echo "$lacking" && return 1; }
  enforced=$lacking
  [ -n "$enforced" ] || return 0
  # Debian has a hundred files. The others are only asked if a name is not spelled out in any.
  likely=$(grep -lsF -e "$enforced" /etc/apparmor.d/*)
  set -f && IFS='
'
  for file in $likely; do examine "$file" || echo "broken $file"; done
  set +f
  for file in /etc/apparmor.d/*; do
    case "$IFS$likely$IFS" in *"$IFS$file$IFS"*) ;; *) [ -z "$lacking" ] || examine "$file" || true ;; esac
  done
}

examine() {
  # A boot skips these too.
  case $1 in *~ | */README | *.dpkg-* | *.pacnew | *.pacsave | *.rpmnew | *.rpmsave | *.orig | *.rej) return ;; esac
  [ -f "$1" ] || return 0
  names=$(apparmor_parser --quiet --names -- "$1" 2>/dev/null) || return
  printf '%s\n' "$names" | grep -qxF -e "$enforced" || return 0
  echo "loaded $1"
  lacking=$(printf '%s\n' "$lacking" | grep -vxF -e "$names") || true
}

# load FILE…. The cache goes by the times of files, and those of an earlier release are older.
load() { apparmor_parser --quiet --replace --skip-read-cache --write-cache -- "$@" 2>&1; }

"$@"
