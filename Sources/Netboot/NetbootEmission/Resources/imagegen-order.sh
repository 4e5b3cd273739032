#!/bin/sh
# imagegen-order: what the boot server wants of this machine now, compared with this boot: `same`, `other` or `disk`.
# Fails if the server does not answer. Written by imagegen.
run=${IMAGEGEN_RUN:-/run/imagegen}
server=http://$(cat "$run/server")
get() { timeout 20 wget -q -O - "$server/$1?order" 2> "$run/asked"; }
words() { tr ' ' '\n' | grep -E '^imagegen\.(node|nonce|install|wipe|valid)='; }
generation=$(get current/http/boot.ipxe | sed -n 's|^set g \.\./\.\./||p')
[ -n "$generation" ] || exit 1
if node=$(imagegen-fact node); then path=node/$(imagegen-fact fleet)-$node; else path=mac/$(tr : - < "$run/mac"); fi
script=$(get "$generation/$path.ipxe") || grep -q ' 404' "$run/asked" || exit 1
case $script in *IMAGEGEN-LOCAL*) echo disk; exit ;; esac
if [ "$(echo "$script" | words)" = "$(words < "${IMAGEGEN_CMDLINE:-/proc/cmdline}")" ]; then echo same; else echo other; fi
