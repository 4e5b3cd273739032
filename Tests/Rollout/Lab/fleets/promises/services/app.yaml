service: app
program: {server: {source: app, executable: start}}
command: [{program: server}]
user: app
state: {data: 1MiB}
sandbox: {preset: application}
ports: {web: {tcp: 8000, from: [clients]}}
health: {ready: {http: web, path: /}, steady: 3s}
credentials:
  data-key: {secret: data-key}
  token: {secret: token}
  tls: {certificate: internal}
environment:
  RELEASE: "1"
  TOKEN: {secret-value: token}
files:
  settings: {path: /etc/app/settings, text: first}
