service: kv
program: {sh: {path: /bin/sh}}
command: [{program: sh}]
user: kv
ports: {peer: {tcp: 2380, from: [peers]}}
state: {data: 1MiB}
health: {ready: {tcp: peer}}
