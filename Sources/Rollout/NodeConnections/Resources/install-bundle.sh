#!/bin/sh
# install-bundle ACCOUNT PREFIX [OPTION]…: installs the bundle that was staged. prepare-copy.sh leaves only one in the directory.
account=$1 prefix=$2
shift 2
cd "$(getent passwd "$account" | cut -d : -f 6)" && imagegen-install install --partial "$prefix"-*.tar "$@"
