service: uploads
packages: [uploads]
program: {server: {path: /usr/bin/uploads}}
command: [{program: server}]
state: {data: 1MiB}
ports: {web: {tcp: 8000, from: [peers]}}
health: {ready: {http: web}}
