service: pg
description: release 1
program: {main: {path: /usr/bin/python3}}
command: [{program: main}, -m, http.server, {port: raft}]
sandbox: {preset: application}
ports: {raft: {tcp: 7002, from: [clients]}}
health: {live: {tcp: raft}}
