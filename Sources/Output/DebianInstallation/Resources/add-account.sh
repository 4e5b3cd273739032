#!/bin/bash
# add-account USER: makes the account that `deploy` logs in to, with the keys on standard input. Written by imagegen.
set -euo pipefail
user=$1 group=()
# Debian has groups such as operator and staff, and useradd refuses to make one of their name.
if grep -q "^$user:" /etc/group; then group=(--gid "$user"); fi
if ! id "$user" &> /dev/null; then useradd --create-home --shell /bin/bash "${group[@]}" "$user"; fi
IFS=: read -r _ _ uid gid _ home _ <<< "$(grep "^$user:" /etc/passwd)"
install -d -m 700 -o "$uid" -g "$gid" "$home/.ssh"
umask 077
cat > "$home/.ssh/authorized_keys"
chown "$uid:$gid" "$home/.ssh/authorized_keys"
[[ $user != root ]] || exit 0
echo "$user ALL=(root) NOPASSWD: ALL" > /etc/sudoers.d/imagegen
chmod 440 /etc/sudoers.d/imagegen
