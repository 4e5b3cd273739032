#!/bin/bash
# add-account USER: makes the account that `deploy` logs in to, with the keys on standard input. Written by imagegen.
set -euo pipefail
user=$1 group=()
# Debian has groups such as operator and staff, and useradd refuses to make one of their name.
if grep -q "^$user:" /etc/group; then group=(--gid "$user"); fi
if ! id "$user" &> /dev/null; then useradd --create-home --shell /bin/bash "${group[@]}" "$user"; fi
IFS=: read -r _ _ uid gid _ home _ <<< "$(grep "^$user:" /etc/passwd)"
install -d -m 700 -o "$uid" -g "$gid" "$home/.ssh"
install -m 600 -o "$uid" -g "$gid" /dev/stdin "$home/.ssh/authorized_keys"
[[ $user == root ]] || echo "$user ALL=(root) NOPASSWD: ALL" | install -m 440 /dev/stdin /etc/sudoers.d/imagegen
