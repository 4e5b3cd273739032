fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
authorities:
  peers: {key: ecdsa-p256, days: 36500, leaf-days: 3650}
secrets:
  token: {kind: hex32}
groups:
  store: {service: store, voters: [node01, node02, node03]}
defaults:
  mode: bootstrap
  target: {distribution: debian, version: "12"}
  services: [app, store]
