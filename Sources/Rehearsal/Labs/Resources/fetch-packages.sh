#!/bin/bash
# fetch-packages SYSTEM.tar PACKAGE…: makes the working directory an apt repository with what the system lacks of the packages.
# apt checks their signatures here, with the system's own sources and keys.
set -euo pipefail
mkdir -p apt/var/{lib/apt/lists,cache/apt/archives}/partial
tar -C apt -xf "$1" ./etc/apt ./usr/share/keyrings ./var/lib/dpkg/status
shift
# Its keys may be links with absolute paths, which would lead to this machine's.
rm -rf apt/etc/apt/trusted.gpg.d
find apt/etc/apt/sources.list* -type f -exec sed -i "s|\(signed-by=\"\?\)/|\1$PWD/apt/|" {} +
apt=(apt-get -qq -o "Dir=$PWD/apt" -o "Dir::State::status=$PWD/apt/var/lib/dpkg/status"
  -o "Dir::Etc::TrustedParts=$PWD/apt/usr/share/keyrings" -o "Dir::Cache::archives=$PWD/apt/var/cache/apt/archives"
  -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
# This machine's settings say how to reach the archive, but its hooks are not about this system.
printf '#clear APT::Update;\n#clear DPkg;\n' >apt/no-hooks.conf
apt+=(-c apt/no-hooks.conf)
"${apt[@]}" update --error-on=any
"${apt[@]}" install --download-only --no-install-recommends -- "$@"
: >Packages
for file in apt/var/cache/apt/archives/*.deb; do
  [[ -e $file ]] || continue
  name=${file##*/} && name=${name//%/_}
  mv "$file" "$name"
  dpkg-deb --field "$name" >>Packages
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$name" "$(stat -c %s "$name")" "$(sha256sum <"$name" | cut -c 1-64)" >>Packages
done
rm -rf apt
chmod -R a+rX .
