# yaml-language-server: $schema=../../imagegen.schema.json
service: membershipd
description: unibus membershipd (cluster node)
unit-name: membershipd-cluster
parameters:
  replicas: {type: integer, default: 3}
  route-network: {type: network, default: public}
  http-port: {type: integer, default: 8470}
  client-port: {type: integer, default: 4250}
  route-port: {type: integer, default: 6250}

# The product's own program is not public: the payload is a stand-in, kept in payloads/.
program:
  membershipd: {payload: payloads/membershipd-standin, sha256: f5f832c862c9f864586033cc3e132af54dcb8e250609fadaf9969b3ee9e2bb32, path: /opt/unibus/membershipd, executable: membershipd}
working-directory: /opt/unibus
user: unibus
writes: [/opt/unibus/local_files]

# Word for word the unit of the deployment. The route password comes from a file, never from a word.
command:
  - {program: membershipd}
  - --bind
  - 0.0.0.0
  - --bus-auth
  - {posture: auth}
  - --http-port
  - {env: HTTP_PORT}
  - --nats-port
  - {env: NATS_CLIENT_PORT}
  - --tls-cert
  - {env: TLS_CERT}
  - --tls-key
  - {env: TLS_KEY}
  - --cluster-name
  - {env: CLUSTER_NAME}
  - --server-name
  - {env: NODE_NAME}
  - --cluster-port
  - {env: NATS_ROUTE_PORT}
  - --routes
  - {env: ROUTES}
  - --cluster-user
  - {env: CLUSTER_USER}
  - --cluster-pass-file
  - {env: CLUSTER_PASS_FILE}
  - --route-tls-cert
  - {env: ROUTE_TLS_CERT}
  - --route-tls-key
  - {env: ROUTE_TLS_KEY}
  - --route-tls-ca
  - {env: ROUTE_TLS_CA}
  - --internal-id-file
  - {env: INTERNAL_ID_FILE}
  - --store
  - {posture: store}
  - --kv-replicas
  - {env: KV_REPLICAS}

# Restart=always: a clean SIGTERM exits 0, and on-failure would leave the node silently dead.
start: {type: simple, estimate: 2s, restart: always, restart-delay: 2s}
limits: {nofile: 65536}

ports:
  http: {tcp: {parameter: http-port}, from: [clients, peers]}
  client: {tcp: {parameter: client-port}, from: [clients, peers]}
  route: {tcp: {parameter: route-port}, from: [peers]}

credentials:
  data-plane:
    certificate: clients
    usage: [server]
    localhost: true
    paths:
      certificate: /opt/unibus/tls/server.crt
      key: /opt/unibus/tls/server.key
      authority: /opt/unibus/tls/ca.crt
  route:
    certificate: routes
    usage: [server, client]
    paths:
      certificate: /opt/unibus/tls/route.crt
      key: /opt/unibus/tls/route.key
      authority: /opt/unibus/tls/cluster-ca.crt
  cluster-pass: {secret: cluster-pass, path: /opt/unibus/secrets/cluster.pass}

environment-file:
  path: /opt/unibus/cluster.env
  mode: "0640"
  owner: root
  entries:
    NODE_NAME: {node: name}
    CLUSTER_NAME: {node: fleet}
    HTTP_PORT: {port: http}
    NATS_CLIENT_PORT: {port: client}
    NATS_ROUTE_PORT: {port: route}
    ROUTES: {each: membershipd, except: self, over: {parameter: route-network}, port: route, as: "nats-route://{address}:{port}", join: ","}
    CLUSTER_USER: route
    CLUSTER_PASS_FILE: {secret: cluster-pass}
    TLS_CERT: {certificate: data-plane}
    TLS_KEY: {key: data-plane}
    ROUTE_TLS_CERT: {certificate: route}
    ROUTE_TLS_KEY: {key: route}
    ROUTE_TLS_CA: {authority: route}
    INTERNAL_ID_FILE: /opt/unibus/local_files/internal.id
    KV_REPLICAS: {parameter: replicas}

sandbox: {preset: network-daemon}

# A lone node takes connections and never serves /healthz: that needs two of three.
health:
  live: {tcp: client}
  ready:
    https: http
    path: /healthz
    json: {auth: {posture: auth}, acl: true, tls: {posture: tls}, cluster: true, store: {posture: store}}
    quorum: membershipd

posture:
  auth: enforce
  acl: per-subject
  tls: "true"
  store: kv
  replicas: {parameter: replicas}
  cluster-name: {node: fleet}

# They log in with the node's internal identity, so the first admin of an empty store is added like any user.
tasks:
  add-user:
    description: Add a user, with their own public key. Any member takes it; nothing is replaced or deleted.
    script: ./membershipd user add --store kv "$@"
    example: [--handle, alice, --role, member, --sign-pub, "ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff"]
  users: {description: List the users., script: ./membershipd user list --store kv}
  promote:
    description: Copy the users of this node's SQLite store, from its time as a single node, into the cluster.
    script: ./membershipd migrate-to-kv --db local_files/unibus.db
  replicate:
    description: Give existing streams KV_REPLICAS replicas, in place. A restart alone only applies it to new ones.
    when: after-rollout
    script: |
      for stream in KV_UNIBUS_users KV_UNIBUS_rooms KV_UNIBUS_members KV_UNIBUS_room_keys KV_UNIBUS_rooms_by_member \
        KV_UNIBUS_nonces OBJ_UNIBUS_blobs; do
        ./membershipd stream update "$stream" --replicas "$KV_REPLICAS"
      done
  routes:
    description: Check that all servers are routed, and that the meta group has a leader.
    when: after-rollout
    script: ./membershipd server report
  write: {description: Write a value and read it., when: drill, script: ./membershipd nonce check}
