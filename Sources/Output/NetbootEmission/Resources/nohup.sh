#!/bin/sh
# Debian's busybox has no nohup, and nixos-anywhere starts kexec with it.
trap '' HUP
exec "$@"
