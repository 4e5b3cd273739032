service: web
program:
  server: {payload: payloads/web, executable: server, sha256: 9be7976dea20678986a12315b3aa6d1e825f63d619fba56b595d170026b8266d}
command: [{program: server}]
environment: {FAULT: none}
start: {restart-delay: 1s}
ports: {http: {tcp: 8000, from: [clients]}}
health: {ready: {http: http, path: /up}}
