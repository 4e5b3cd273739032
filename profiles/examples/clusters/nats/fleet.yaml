# Three Debian hosts with NATS and JetStream. Copy this directory to profiles/nats, then run ./fetch-program.
fleet: {schema: 1, name: nats, domain: example.internal, formed: false, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24, gateway: 10.77.0.1, dns: [10.77.0.1], names: hosts-file}
authorities:
  clients: {key: ecdsa-p256}
  routes: {key: ecdsa-p256}
groups:
  nats: {service: nats, voters: [node01, node02, node03]}
defaults:
  mode: bootstrap
  target: {distribution: debian, version: "12", systemd: 252}
  firewall: true
