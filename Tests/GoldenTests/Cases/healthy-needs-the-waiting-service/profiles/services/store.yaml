service: store
description: Replicated store
parameters:
  replicas: {type: integer, default: 3}
program:
  server: {nix: "self#store", payload: payloads/server, sha256: 306c6ca7407560340797866e077e053627ad409277d1b9da58106fce4cf717cb}
command: [{program: server}, --config, {file: config}]
start: {type: notify, estimate: 5s, timeout: 60s}
ports:
  api: {tcp: 7000, from: [peers, clients]}
  raft: {tcp: 7001, network: lan, from: [peers]}
state: {data: 1GiB}
credentials:
  tls: {certificate: cluster, usage: [server, client]}
files:
  config:
    toml:
      listen: {listen: api}
      peers: {each: store, port: raft, as: "{host}:{port}"}
      certificate: {certificate: tls}
health:
  live: {tcp: api}
  ready: {https: api, path: /health, quorum: web}
join:
  post: /members
  to: leader.api
  address: raft
  json: {id: {node: name}, address: {address: raft}}
posture:
  replicas: {parameter: replicas}
