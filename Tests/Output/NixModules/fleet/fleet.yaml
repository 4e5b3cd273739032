fleet: {schema: 1, name: parts, domain: example.internal, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.20.0.0/24, gateway: 10.20.0.1, dns: [10.20.0.1]}
secrets:
  disk: {kind: password, per: node}
  admin: {kind: password}
defaults:
  target: {nixos: "25.11"}
  access:
    authorized-keys:
      - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example
inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}
