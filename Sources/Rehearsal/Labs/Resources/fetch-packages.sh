#!/bin/bash
# fetch-packages SYSTEM.tar SOURCES PACKAGE…: makes the working directory an apt repository with what the system lacks of the
# packages, and names those that it cannot fetch in the file `lacking`. apt checks their signatures here, with the system's
# own sources and keys, and with SOURCES, a text in the format deb822.
set -euo pipefail
mkdir -p apt/var/{lib/apt/lists,cache/apt/archives}/partial
tar -C apt -xf "$1" ./etc/apt ./usr/share/keyrings ./var/lib/dpkg/status
sources=$2
shift 2
# Its keys may be links with absolute paths, which would lead to this machine's.
rm -rf apt/etc/apt/trusted.gpg.d
find apt/etc/apt/sources.list* -type f -exec sed -i "s|\(signed-by=\"\?\)/|\1$PWD/apt/|" {} +
# Of this machine's settings, only the way to the archive holds for that system. A proxy's address may have a password.
install -m 600 /dev/null apt/own.conf
apt-config dump Acquire | sed '/^Acquire::IndexTargets/Id' >apt/own.conf
echo 'Dir::Etc { main "/dev/null"; parts "/dev/null"; };' >>apt/own.conf
export APT_CONFIG=$PWD/apt/own.conf
apt=(apt-get -qq -o "Dir=$PWD/apt" -o "Dir::State::status=$PWD/apt/var/lib/dpkg/status"
  -o "Dir::Etc::TrustedParts=$PWD/apt/usr/share/keyrings" -o "Dir::Cache::archives=$PWD/apt/var/cache/apt/archives"
  -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
"${apt[@]}" update --error-on=any
if [[ -n $sources ]]; then
  mkdir -p apt/etc/apt/sources.list.d && echo "$sources" >apt/etc/apt/sources.list.d/imagegen.sources
  "${apt[@]}" -o Acquire::Retries=0 update || true
fi
apt+=(-o APT::Cmd::Pattern-Only=true install --download-only --no-install-recommends --)
"${apt[@]}" "$@" || for name; do "${apt[@]}" "$name" || echo "$name" >>lacking; done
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
