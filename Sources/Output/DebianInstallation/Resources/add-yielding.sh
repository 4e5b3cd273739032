#!/bin/sh
# add-yielding DIRECTORY: a step of mmdebstrap. Only apt knows whether the packages of $YIELDING conflict with the node's own.
# So they come last, unless another would have to go for them.
set -e
export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"
for name in $YIELDING; do
  steps=$(apt-get -s install "$name")
  echo "$steps" | grep -q '^Remv ' || apt-get -y -o DPkg::Chroot-Directory="$1" install "$name"
done
