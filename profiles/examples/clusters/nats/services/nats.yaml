service: nats
description: NATS server with JetStream
program:
  server: {payload: payloads/nats-server, sha256: 0000000000000000000000000000000000000000000000000000000000000000}
command: [{program: server}, --config, {file: config}]
start: {type: simple, estimate: 3s, restart: always}
limits: {nofile: 65536}
ports:
  # NATS asks for no login here. Add `authorization` to its configuration before you admit `clients`.
  client: {tcp: 4222, from: [peers]}
  route: {tcp: 6222, network: lan, from: [peers]}
  monitor: {tcp: 8222, network: lan, from: [peers]}
state: {jetstream: 1GiB}
credentials:
  client: {certificate: clients, usage: [server]}
  route: {certificate: routes, usage: [server, client]}
files:
  config:
    json:
      server_name: {node: name}
      listen: {listen: client}
      http: {listen: monitor}
      tls: {cert_file: {certificate: client}, key_file: {key: client}}
      jetstream: {store_dir: {state: jetstream}, max_memory_store: 128000000, max_file_store: 1000000000}
      cluster:
        name: {node: fleet}
        listen: {listen: route}
        routes: {each: nats, except: self, port: route, as: "nats-route://{address}:{port}"}
        tls: {cert_file: {certificate: route}, key_file: {key: route}, ca_file: {authority: route}, verify: true}
sandbox: {preset: network-daemon}
health:
  live: {tcp: client}
  ready: {http: monitor, path: /healthz, json: {status: ok}, quorum: nats}
  # JetStream's leader restarts last; the others answer this with an error. Each stream elects its own besides.
  leader: {http: monitor, path: "/jsz?leader-only=true"}
