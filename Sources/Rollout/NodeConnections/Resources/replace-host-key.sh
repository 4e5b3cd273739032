#!/bin/sh
# replace-host-key: gives sshd the Ed25519 key of standard input, and new keys of the other types that it has.
# That key changes first, as it is the one whose successor is pinned. A second run finishes one that was cut off.
set -ef
umask 077
fail() { echo "$1" >&2; exit 1; }
public() { ssh-keygen -y -P '' -f "$1" | cut -d ' ' -f 1,2; }

# switch FILE: to the key that waits beside it.
switch() {
  [ -e "$1.imagegen-new" ] || return 0
  # With its comment, it equals the file that `deploy` delivers to a NixOS node.
  ssh-keygen -y -P '' -f "$1.imagegen-new" >"$1.pub"
  chmod 644 "$1.pub"
  sync "$1.imagegen-new" "$1.pub"
  mv -f "$1.imagegen-new" "$1"
  rm -f "$1.imagegen-new.pub"
  sync "${1%/*}"
}

private=$(mktemp -d /run/imagegen-host-key.XXXXXX)
trap 'rm -rf "$private"' EXIT
trap 'exit 1' HUP PIPE TERM
cat >"$private/key"
wanted=$(public "$private/key")
[ -n "$wanted" ] || fail 'the new key has not arrived whole'

settings=$("$(command -v sshd)" -T -C user=root,host=localhost,addr=127.0.0.1)
! printf '%s\n' "$settings" | grep -q '^hostcertificate ' || fail 'sshd has a HostCertificate, which a new key would not match'
own='' others='' unused=''
for file in $(printf '%s\n' "$settings" | sed -n 's/^hostkey //p'); do
  [ ! -L "$file" ] || fail "$file is a link, so another tool seems to manage it"
  if [ ! -e "$file" ]; then
    case $file in *ed25519*) unused=$file ;; esac
  elif [ -z "$own" ] && public "$file" | grep -q '^ssh-ed25519 '; then
    own=$file
  else
    others="$others $file"
  fi
done
own=${own:-$unused}
[ -n "$own" ] || fail 'the HostKey settings of sshd name no Ed25519 key'

if [ ! -e "$own" ] || [ "$(public "$own")" != "$wanted" ]; then
  for file in $others; do
    # BITS FINGERPRINT COMMENT (TYPE)
    facts=$(public "$file" | ssh-keygen -l -f -)
    rm -f "$file.imagegen-new" "$file.imagegen-new.pub"
    ssh-keygen -q -t "$(printf %s "${facts##*(}" | tr -d ')' | tr '[:upper:]' '[:lower:]')" -b "${facts%% *}" -N '' -C '' -f "$file.imagegen-new"
    sync "$file.imagegen-new"
  done
  cp "$private/key" "$own.imagegen-new"
  switch "$own"
fi
for file in $others; do switch "$file"; done
# An sshd that got its socket from systemd may die of a reload.
if systemctl is-active --quiet ssh.socket; then verb=restart; else verb=reload-or-restart; fi
for unit in ssh.service sshd.service; do
  ! systemctl is-active --quiet $unit || { systemctl $verb $unit; break; }
done
