#!/bin/sh
# download URL DIGEST TARGET unpack|keep KEPT_DIRECTORY MOST_BYTES MOST_ENTRIES: leaves the file, or the content of the archive, at
# TARGET. The first line of standard error is the cause of a failure, and the status is one of DownloadStep.Failure.
set -eu
url=$1 digest=$2 target=$3 action=$4 kept=$5 most_bytes=$6 most_entries=$7
file=$target.download tree=$target.tree
export LC_ALL=C.UTF-8

fail() {
  printf '%s\n' "$2" >&2
  exit "$1"
}

command -v curl >/dev/null || fail 10 curl
[ "$action" = keep ] || command -v bsdtar >/dev/null || fail 10 bsdtar
rm -rf "$target" "$file" "$tree"

redirects=https
case $url in http:*) redirects=http,https ;; esac
# curl's own limit needs a server that announces the size.
(
  ulimit -f $((most_bytes / 512))
  exec curl --fail --silent --show-error --location --globoff --netrc-optional --proto =http,https --proto-redir "=$redirects" \
    --connect-timeout 30 --speed-limit 1 --speed-time 60 --max-filesize "$most_bytes" --output "$file" --url "$url"
) || fail 11 'it is larger than 1 GiB'
touch "$file"
found=$(sha256sum <"$file")
[ "${found%% *}" = "$digest" ] || fail 12 "${found%% *}"
if [ "$action" = keep ]; then exec mv "$file" "$target"; fi

bsdtar --list --file "$file" >"$target.names" || exit 13
[ "$(wc -l <"$target.names")" -le "$most_entries" ] || fail 13 "it has more than $most_entries entries"
if outside=$(grep -E -m 1 '^/|(^|/)\.\.(/|$)' "$target.names"); then fail 13 "its entry $outside leaves its directory"; fi
size=$(bsdtar --extract --to-stdout --file "$file" 2>/dev/null | head -c $((most_bytes + 1)) | wc -c)
[ "$size" -le "$most_bytes" ] || fail 13 'its content is larger than 1 GiB'
mkdir "$tree"
bsdtar --extract --no-same-owner --no-same-permissions --no-acls --no-fflags --no-xattrs --directory "$tree" --file "$file" || exit 13
chmod -R u+rwX "$tree"

top=$(ls -A "$tree")
if [ -n "$top" ] && [ "$top" != "$kept" ] && [ -d "$tree/$top" ] && [ ! -L "$tree/$top" ]; then tree=$tree/$top; fi
mv "$tree" "$target"
