service: etcd
description: etcd key-value store
program:
  server: {nix: "self#etcd", payload: payloads/etcd, sha256: 0000000000000000000000000000000000000000000000000000000000000000}
  client: {nix: "self#etcdctl", payload: payloads/etcdctl, sha256: 0000000000000000000000000000000000000000000000000000000000000000}
command: [{program: server}, --config-file, {file: config}]
start: {type: notify, notifies: ready, estimate: 5s, timeout: 120s, restart: always}
ports:
  client: {tcp: 2379, from: [peers, clients]}
  peer: {tcp: 2380, network: lan, from: [peers]}
state: {data: 1GiB}
credentials:
  client: {certificate: clients, usage: [server, client]}
  peer: {certificate: peers, usage: [server, client]}
files:
  config:
    json:
      name: {node: name}
      data-dir: {state: data}
      listen-client-urls: "https://0.0.0.0:2379"
      listen-peer-urls: "https://0.0.0.0:2380"
      initial-advertise-peer-urls: {address: peer, as: "https://{address}:{port}"}
      advertise-client-urls: {address: client, as: "https://{address}:{port}"}
      initial-cluster: {each: etcd, include: self, port: peer, as: "{name}=https://{address}:{port}", join: ","}
      initial-cluster-token: {node: fleet}
      initial-cluster-state: {node: cluster-state}
      auto-compaction-retention: "2"
      enable-grpc-gateway: true
      client-transport-security:
        {cert-file: {certificate: client}, key-file: {key: client}, trusted-ca-file: {authority: client}, client-cert-auth: true}
      peer-transport-security:
        {cert-file: {certificate: peer}, key-file: {key: peer}, trusted-ca-file: {authority: peer}, client-cert-auth: true}
sandbox: {preset: network-daemon}
health:
  live: {tcp: client}
  ready: {https: client, path: /health, json: {health: "true"}, quorum: etcd}
  # The leader restarts last, after the task step-down. On NixOS, remove both.
  leader:
    command: [/bin/sh, -c, '"$@" endpoint status | grep -q ", true, false,"', sh, {program: client},   # is leader, is learner
              --endpoints, {address: client, as: "https://{address}:{port}"},
              --cacert, {authority: client}, --cert, {certificate: client}, --key, {key: client}]
join:
  when: before-start
  post: /v3/cluster/member/add
  to: leader.client
  address: peer
  json: {peerURLs: [{address: peer, as: "https://{address}:{port}"}]}
  member: [409, 412]
environment:
  ETCDCTL_ENDPOINTS: {address: client, as: "https://{address}:{port}"}
  ETCDCTL_CACERT: {authority: client}
  ETCDCTL_CERT: {certificate: client}
  ETCDCTL_KEY: {key: client}
working-directory: /opt/etcd
tasks:
  members: {description: List the members and the leader., run-as: root, script: ./etcdctl endpoint status --cluster --write-out table}
  backup:
    description: Save a snapshot as /var/backups/etcd.db.
    when: before-update
    also-before: [upgrade]
    run-as: root
    script: umask 077 && ./etcdctl snapshot save /var/backups/etcd.db
  write:
    description: Write a value and read it.
    when: drill
    run-as: root
    script: ./etcdctl put /drill $$ && test "$(./etcdctl get --print-value-only /drill)" = $$
  step-down:
    when: step-down
    run-as: root
    script: |
      ./etcdctl move-leader "$(./etcdctl member list | awk -F ', ' -v name="$SUCCESSOR" '$3 == name { print $1 }')"
  leave:
    when: remove-member
    run-as: root
    environment:
      PEERS: {each: etcd, port: peer, as: "{name}=https://{address}:{port}", join: " "}
    # Also by its address: a member that never started has no name.
    script: |
      url=$(printf '%s\n' $PEERS | sed -n "s/^$MEMBER=//p")
      members=$(./etcdctl member list)
      id=$(echo "$members" | awk -F ', ' -v name="$MEMBER" -v url="$url" '$3 == name || $4 == url { print $1 }')
      [ -z "$id" ] || ./etcdctl member remove "$id"
