fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
authorities:
  cluster: {key: ecdsa-p256, days: 3650}
secrets:
  admin: {kind: password}
  data-key: {kind: key32}
  token: {kind: given}
defaults:
  target: {distribution: debian, version: "12"}
  services: [app]
