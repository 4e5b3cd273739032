#!/bin/bash
# make-system SUITE COMPONENTS PACKAGES [MIRROR]: writes system.tar to the working directory.
set -euo pipefail
mmdebstrap --variant=minbase --format=tar --components="$2" --include="$3" --dpkgopt=force-unsafe-io \
  --dpkgopt='path-exclude=/usr/share/man/*/*.gz' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  -- "$1" - "${@:4}" </dev/null >system.tar
