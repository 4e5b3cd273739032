# yaml-language-server: $schema=../imagegen.schema.json
# unibus: three Debian servers that run membershipd from a bundle.
# docs/decisions.md explains the choices that are worth copying, and what to replace
# before you deploy it.
fleet: {schema: 1, name: unibus, formed: false, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

networks:
  # There is no mesh: routes go over the public addresses. Those in nodes/ are documentation addresses (RFC 5737).
  public: {names: hosts-file}

authorities:
  # Two: a client's certificate must never open the route port.
  clients: {key: ecdsa-p256, days: 3650, leaf-days: 825}
  routes: {key: ecdsa-p256, days: 3650, leaf-days: 825}

secrets:
  cluster-pass: {kind: hex32, per: fleet}

groups:
  membershipd: {service: membershipd, voters: [magnus, homer, datardos]}

defaults:
  mode: bootstrap
  target: {distribution: debian, version: "12", systemd: 252}
  # Anyone can reach the route port, which demands a certificate of the CA `routes`. With `true`, only peers can.
  firewall: false
  access: {user: root}
  first-boot: {enable: false}
