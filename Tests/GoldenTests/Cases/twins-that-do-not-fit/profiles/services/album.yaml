service: album
packages: [album]
program: {server: {path: /usr/bin/album}}
sandbox: {preset: application}
command: [{program: server}, "--bind=0.0.0.0:9000"]
environment: {PORT: {port: web}}
ports: {web: {tcp: 9000}}
state: {data: 1GiB}
try-first: true
