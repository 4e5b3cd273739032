fleet: {schema: 1, name: site, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.168.100.0/24, gateway: 192.168.100.1}
inputs:
  nixpkgs: {url: "github:NixOS/nixpkgs/nixos-26.11"}
  disko: {url: "github:nix-community/disko/latest", follows: [nixpkgs]}
defaults:
  access:
    authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
