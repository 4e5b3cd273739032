#!/bin/bash
# Writes root.squashfs to the working directory, from what RootRecipe has put into ./recipe. It also writes `left-out`, with
# a line for each source or package that the root was built without, and `private-keys`, with the paths of those in the root.
# shellcheck disable=SC2154,SC1091  # settings
set -euo pipefail
shopt -s nullglob
source recipe/settings
mkdir recipe/build recipe/node
: > left-out
everything='main non-free-firmware'

# components URL SUITE: those of ours that the suite has. Fails if this host cannot reach it.
components() {
  local place=$1/dists/$2 name
  [[ $2 != */ ]] || place=$1/$2
  for name in InRelease Release ''; do
    [[ -n $name ]] || return
    rm -f recipe/Release
    /usr/lib/apt/apt-helper -o Acquire::Retries=1 -o Acquire::http::Timeout=10 \
      download-file "${place/#file:/copy:}/$name" "$PWD/recipe/Release" &> /dev/null && break
  done
  if grep -q '^Components:.*non-free-firmware' recipe/Release; then echo "$everything"; else echo main; fi
}

# archive URL: its lines of sources.list. apt fails on a suite that a mirror lacks.
archive() {
  local main=$everything updates=$everything found
  if [[ $1 != "$debian" ]] && found=$(components "$1" "$suite"); then
    main=$found
    updates=$(components "$1" "$suite-updates") || echo "suite $suite-updates $1" >> left-out
  fi
  echo "deb $1 $suite $main"
  [[ -z $updates ]] || echo "deb $1 $suite-updates $updates"
}

# A host that needs a mirror may have no other way out, while the node has one.
security() {
  local found=$everything
  if [[ $1 == "$debian_security" && $build_main == "$debian" ]] || found=$(components "$1" "$suite-security"); then
    echo "deb $1 $suite-security $found"
  else
    return 1
  fi
}

write_sources() {
  local file
  for file in recipe/mirror.*; do cp "$file" recipe/build/; done
  [[ -z $build_main ]] || archive "$build_main" > recipe/build/debian.list
  if [[ -z $node_main ]]; then
    cp recipe/build/* recipe/node/
  else
    archive "$node_main" > recipe/node/debian.list
  fi
  if [[ -n $build_security ]] && ! security "$build_security" >> recipe/build/debian.list; then
    echo "build-suite $suite-security $build_security" >> left-out
  fi
  if [[ -n $node_security ]]; then
    { security "$node_security" || echo "deb $node_security $suite-security $everything"; } >> recipe/node/debian.list
  fi
  for file in recipe/imagegen-*.sources; do
    [[ -z $keeps_repositories ]] || cp "$file" recipe/node/
    if components "$(sed -n 's/^URIs: //p' "$file")" "$(sed -n 's/^Suites: //p' "$file")" > /dev/null; then
      # The root cannot see this host's files, so apt has to copy them.
      sed 's/^URIs: file:/URIs: copy:/' "$file" > "recipe/build/${file##*/}"
    else
      echo "repository $(sed -n 's/^Suites: //p' "$file") $(sed -n 's/^URIs: //p' "$file")" >> left-out
    fi
  done
  find recipe/build recipe/node -type f -empty -delete
}

write_sources
if [[ -n $microcode ]] && grep -q -r -E "^[^#]*( $suite .*|Components:.*)non-free-firmware" recipe/build; then
  packages+=,$microcode
elif [[ -n $microcode ]]; then
  echo "microcode" >> left-out
fi
hooks=(--customize-hook="$(< recipe/add-yielding)" --customize-hook="$(< recipe/finish)")
for file in recipe/node/*; do
  place=/etc/apt/sources.list.d/${file##*/}
  [[ $file != */debian.list ]] || place=/etc/apt/sources.list
  hooks+=(--customize-hook="upload $file $place")
done
# Debian's own hosts trust these keys anyway.
keyring=(/usr/share/keyrings/debian-archive-keyring.gp[g])
# The initrd is made once, after everything that names this host or this moment is gone.
SOURCE_DATE_EPOCH=$epoch INITRD=No BEGAN=$(date +%s) YIELDING=$yielding \
  mmdebstrap --variant=minbase --architectures=amd64 --include="$packages" "${keyring[@]/#/--keyring=}" \
  --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/man/*/*.gz' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  "${hooks[@]}" -- "$suite" - "$PWD"/recipe/build/* < /dev/null |
  SOURCE_DATE_EPOCH=$epoch mksquashfs - root.squashfs -tar -quiet -no-progress -comp zstd -Xcompression-level 3 -b 256K \
    -root-mode 755 -root-uid 0 -root-gid 0
unsquashfs -cat root.squashfs var/lib/imagegen-os/shared-keys > private-keys
rm -r recipe
