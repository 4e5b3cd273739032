service: web
description: Web front end
program:
  server: {nix: "self#web", payload: payloads/server, sha256: 306c6ca7407560340797866e077e053627ad409277d1b9da58106fce4cf717cb}
command: [{program: server}, --listen, {listen: http}, --config, {file: config}, --log, {env: LOG_LEVEL}]
start: {type: exec, estimate: 2s, timeout: 30s}
requires: [store.joined]
ports:
  http: {tcp: 8080, from: [clients]}
  sync: {tcp: 8081, network: public, from: [peers]}
credentials:
  admin: {secret: admin}
environment: {LOG_LEVEL: info}
files:
  config: {json: {store: {leader: store, port: api}, password_file: {secret: admin}}}
health:
  live: {http: http, path: /}
sandbox: {preset: network-daemon}
