#!/bin/sh
# imagegen-order: what the boot server wants of this machine now, compared with this boot: `same`, `other` or `disk`.
# Leaves the boot script in `script`. Fails if the server does not answer. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
server=http://$(cat "$run/server" 2> /dev/null) || exit 1
get() { timeout 20 wget -q -O - "$server/$1?order" 2> "$run/asked"; }
words() { tr ' ' '\n' | grep -E '^imagegen\.(fleet|node|nonce|install|wipe|valid)='; }
generation=$(get current/http/boot.ipxe | sed -n 's|^set g \.\./\.\./||p')
[ -n "$generation" ] || exit 1
# By its card first, as at a boot: the node may have been renamed, and another machine may have its name now.
paths=
[ ! -s "$run/mac" ] || paths=mac/$(tr : - < "$run/mac")
if node=$(imagegen-fact node); then paths="$paths node/$(imagegen-fact fleet)-$node"; fi
for path in $paths; do
  script=$(get "$generation/$path.ipxe") && break
  grep -q ' 404' "$run/asked" || exit 1
done
printf '%s\n' "$script" > "$run/script"
case $script in *IMAGEGEN-LOCAL*) echo disk; exit ;; esac
if [ "$(echo "$script" | words)" = "$(words < "${IMAGEGEN_CMDLINE:-/proc/cmdline}")" ]; then echo same; else echo other; fi
