service: worker
packages: [worker]
program: {server: {path: /usr/bin/worker}}
sandbox: {preset: application}
command: [{program: server}]
instances: [a, b]
try-first: true
