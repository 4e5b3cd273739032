#!/bin/sh
# install-bundle ACCOUNT PREFIX [OPTION]…: installs the bundle that was staged. prepare-copy.sh leaves only one in the directory.
account=$1 prefix=$2
shift 2
home=$(getent passwd "$account") && home=${home%:*} && cd "${home##*:}" && imagegen-install install --partial "$prefix"-*.tar "$@"
