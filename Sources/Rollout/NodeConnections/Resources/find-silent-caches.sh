#!/bin/sh
# find-silent-caches SECONDS: prints each binary cache of the node's Nix that gives no answer in that time, without its password.
# Nix itself would wait for such a cache several times, and for minutes if packets are dropped.
settings() { nix --extra-experimental-features nix-command "$@" 2>/dev/null; }
set -f
for cache in $({ settings config show || settings show-config; } | sed -n 's/^substituters = //p'); do
  case $cache in http://* | https://*) ;; *) continue ;; esac
  cache=$(printf '%s\n' "${cache%%\?*}" | sed 's|//[^/]*@|//|; s|/$||')
  {
    timeout --signal=KILL "$1" curl --silent --head --output /dev/null "$cache/nix-cache-info"
    # These statuses mean no name, no connection and no time. After any other, Nix gets its answer or error at once.
    case $? in 5 | 6 | 7 | 28 | 137) printf '%s\n' "$cache" ;; esac
  } 2>/dev/null &
done
wait
