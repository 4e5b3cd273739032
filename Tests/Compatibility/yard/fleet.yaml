fleet: {schema: 1, name: yard, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24, names: hosts-file}
authorities:
  peers: {key: ecdsa-p256, days: 36500, leaf-days: 3650}
secrets:
  password: {kind: password}
  data: {kind: key32}
  spare: {kind: hex32}
  token: {kind: given}
defaults:
  target: {distribution: debian, version: "12"}
  first-boot: {enable: false}
  # sshd depends on it, so the host has it as an automatic package.
  packages: [ucf]
  replaces-packages: [ntp]
  sysctl: {net.ipv4.tcp_fin_timeout: 20}
  services: [app, logins]
