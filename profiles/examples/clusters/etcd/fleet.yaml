# Three Debian hosts that form an etcd cluster. Copy this directory to profiles/etcd, then run ./fetch-program.
fleet: {schema: 1, name: etcd, domain: example.internal, formed: false, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24, gateway: 10.77.0.1, dns: [10.77.0.1], names: hosts-file}
authorities:
  clients: {key: ecdsa-p256}
  peers: {key: ecdsa-p256}
groups:
  etcd: {service: etcd, voters: [node01, node02, node03]}
defaults:
  mode: bootstrap
  target: {distribution: debian, version: "12", systemd: 252}
  # Anyone can reach the peer port, which demands a certificate of the CA `peers`. With `true`, only peers can.
  firewall: false
cluster-config: {path: /etc/imagegen/cluster-config.json, primary: etcd, groups: [etcd], raft-port: peer, tls: clients}
