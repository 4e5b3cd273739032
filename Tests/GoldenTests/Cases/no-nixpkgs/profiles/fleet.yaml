fleet: {schema: 1, name: lab, domain: lab.internal, formed: false, imagegen: 0.6.0}
release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
networks:
  lan: {cidr: 10.1.0.0/24, gateway: 10.1.0.1, dns: [10.1.0.1], names: hosts-file}
authorities:
  cluster: {key: ecdsa-p256, days: 3650, leaf-days: 825}
secrets:
  admin: {kind: password, per: fleet}
groups:
  store: {service: store, voters: [node01, node02, node03], leader: node01}
defaults:
  mode: bootstrap
  access:
    authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
