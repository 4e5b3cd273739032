service: queue
packages: [queue]
program: {server: {path: /usr/bin/queue}}
command: [{program: server}]
state: {data: 1MiB}
