fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
inputs:
  nixpkgs: {url: "github:NixOS/nixpkgs/nixos-26.11"}
  disko: {url: "github:nix-community/disko/latest", follows: [nixpkgs]}
defaults:
  target: {nixos: "26.11"}
  access:
    authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
secrets:
  token: {kind: given}
