service: shop
packages: [shop]
program: {server: {path: /usr/bin/shop}}
sandbox: {preset: application}
command: [{program: server}, --port, "8000", --admin, {listen: admin}]
ports: {web: {tcp: 8000}, admin: {tcp: 8001}, held: {tcp: 8002, socket: true}}
health: {ready: {http: web}}
try-first: true
