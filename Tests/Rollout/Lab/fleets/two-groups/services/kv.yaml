service: kv
description: release 1
program: {main: {path: /usr/bin/python3}}
command: [{program: main}, -m, http.server, {port: raft}]
sandbox: {preset: application}
ports: {raft: {tcp: 7001, from: [peers]}}
health: {live: {tcp: raft}}
