service: web
program: {server: {source: payloads/server}}
command: [{program: server}, "8000"]
start: {timeout: 30s}
ports: {http: {tcp: 8000, from: [clients]}}
health: {ready: {http: http}, steady: 1s}
