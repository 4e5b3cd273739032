service: stopped
packages: [stopped]
program: {server: {path: /usr/bin/stopped}}
command: [{program: server}]
state: {data: 1MiB}
