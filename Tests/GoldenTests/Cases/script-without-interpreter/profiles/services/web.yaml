service: web
description: Web front end
program:
  server: {nix: "self#web", payload: payloads/site, sha256: 68813870cf05784d74a9d945b0250c3c5b38576dfc2b924f271dbafc274a7af0}
command: [{program: server}, --listen, {listen: http}, --config, {file: config}, --log, {env: LOG_LEVEL}]
start: {type: exec, estimate: 2s, timeout: 30s}
requires: [store.joined]
ports:
  http: {tcp: 8080, from: [clients]}
credentials:
  admin: {secret: admin}
environment: {LOG_LEVEL: info}
files:
  config: {json: {store: {leader: store, port: api}, password_file: {secret: admin}}}
health:
  live: {http: http, path: /}
sandbox: {preset: network-daemon}
