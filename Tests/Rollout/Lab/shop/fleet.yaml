# An ordinary fleet: four web servers without a quorum, each with a queue that only the others may reach.
fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {public: {}}
defaults:
  target: {distribution: debian, version: "12"}
  firewall: true
  services: [web, queue]
