service: web
description: Web front end
program:
  server: {nix: "self#web", payload: payloads/server, sha256: 306c6ca7407560340797866e077e053627ad409277d1b9da58106fce4cf717cb}
command: [{program: server}, --listen, {listen: http}, --config, {file: config}, --token, {secret-value: admin}, --again, {env: TOKEN}, --log, {env: LOG_LEVEL}]
start: {type: exec, estimate: 2s, timeout: 30s}
requires: [store.joined]
ports:
  http: {tcp: 8080, from: [clients]}
credentials:
  admin: {secret: admin}
environment:
  LOG_LEVEL: info
  TOKEN: {secret-value: admin}
  URL: "redis://:{secret-value: admin}@cache"
unit: {Service: {ExecStartPre: "/bin/echo ${TOKEN}"}}
files:
  config: {json: {store: {leader: store, port: api}, password: {secret-value: admin}}}
  more: {env: {TOKEN: {secret-value: admin}}}
health:
  live: {http: http, path: /, headers: {Authorization: {secret-value: admin}}}
sandbox: {preset: network-daemon}
