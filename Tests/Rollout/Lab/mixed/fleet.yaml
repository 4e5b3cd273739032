# One script on nodes of both architectures. The test makes node02 an aarch64 one.
fleet: {schema: 1, name: mixed, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01, compression: zstd}
networks:
  lan: {cidr: 10.77.0.0/24}
defaults:
  target: {distribution: debian, version: "12"}
  services: [mixed]
  first-boot: {enable: false}
