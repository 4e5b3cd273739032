fleet: {schema: 1, name: shop, imagegen: 0.7.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
authorities:
  internal: {key: ecdsa-p256}
secrets:
  data-key: {kind: key32}
  token: {kind: password}
defaults:
  target: {distribution: debian, version: "12"}
  firewall: true
  services: [app]
  access:
    authorized-keys: [OPERATOR]
