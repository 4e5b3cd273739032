#!/bin/bash
# enter-segment PROCESS COMMAND…: runs the command in that process's network, as the caller's own account.
process=$1
shift
[[ ! /proc/$process/ns/user -ef /proc/self/ns/user ]] || exec nsenter --target "$process" --net -- "$@"
# Without root, the network belongs to a user namespace. There the caller is root, whose keys ssh would look for, so a second
# namespace gives the account back. Root's files seem to be nobody's, for which ssh would refuse its settings in /etc/ssh.
# shellcheck disable=SC2016  # for the inner shell
exec nsenter --target "$process" --user --preserve-credentials --net -- unshare --mount \
  sh -ec '[ ! -d /etc/ssh ] || mount -t tmpfs -o mode=755 none /etc/ssh; exec unshare "$@"' imagegen \
  --user --map-user="$(id -u)" --map-group="$(id -g)" -- "$@"
