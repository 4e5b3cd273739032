#!/bin/sh
# Prints whom the node trusts and what it keeps of its secrets, as lines of `KEY VALUE`, and changes nothing.
# It comes before describe-node.sh, and leaves the arguments to that.
(
  for file in /etc/imagegen/keys.d/*.pub /etc/imagegen/keys.d/revoked /etc/imagegen/keys.d/threshold; do
    [ -e "$file" ] || continue
    name=${file##*/}
    case $name in *[!a-z0-9.-]*) name=$(printf %s "$name" | tr -c '!-~' '?') ;; esac
    printf 'trust.%s %s\n' "$name" "$(base64 -w 0 <"$file")"
  done
  printf 'signers '
  while read -r _ signer _; do printf '%s ' "$signer"; done </etc/imagegen/current/manifest.sig
  echo
  [ ! -d /etc/imagegen/sets ] || (cd /etc/imagegen/sets && echo kept.sets *) || echo 'unreadable cannot read /etc/imagegen/sets'
  history=/var/lib/imagegen/secrets-history
  [ ! -e $history/record ] || { record=$(base64 -w 0 <$history/record) && echo "kept.record $record"; } ||
    echo "unreadable cannot read $history/record"
  [ ! -d $history/values ] || (cd $history/values && echo kept.values *) || echo "unreadable cannot read $history/values"
  [ -s $history/record ] || [ -s /etc/imagegen/current/secrets ] || exit 0
  # The profiles may no longer name all files of the record and of the active release.
  { sed -En 's/^(file|next) ([^ ]+) .*/\2/p' $history/record; sed 's|^|/|' /etc/imagegen/current/secrets; } | sort -u |
    xargs -r -d '\n' sha256sum --zero | tr '\0' '\n' | sed -E 's/^([^ ]+)  (.*)/kept.file.\2 \1/'
) 2>/dev/null
