service: shop
packages: [shop]
program: {server: {path: /usr/bin/shop}}
sandbox: {preset: application}
command: [{program: server}]
ports: {web: {tcp: 8000, socket: true}}
health: {ready: {tcp: web}}
