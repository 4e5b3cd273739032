service: notes
program: {sh: {path: /bin/sh}}
command: [{program: sh}]
user: notes
ports: {transfers: {tcp: 30000-30100, network: vpn, from: [clients]}}
credentials: {token: {secret: token}}
state: {data: 1MiB}
