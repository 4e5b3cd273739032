# yaml-language-server: $schema=../../../../profiles/imagegen.schema.json
# disko's examples as profiles: a node for each that profiles can say, with the example's name.
fleet: {schema: 1, name: disko-examples, domain: disks.internal, formed: false, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.39.0.0/24, gateway: 10.39.0.1, dns: [10.39.0.1], ntp: [10.39.0.1], names: hosts-file}
inputs:
  nixpkgs:
    github: NixOS/nixpkgs
    ref: nixos-25.11
    rev: 687f05a9184cad4eaf905c48b63649e3a86f5433
    nar-hash: sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=
    last-modified: 1779102034
  disko:
    github: nix-community/disko
    ref: latest
    rev: de5708739256238fb912c62f03988815db89ec9a
    nar-hash: sha256-CNzzBsRhq7gg4BMBuTDObiWDH/rFYHEuDRVOwCcwXw4=
    last-modified: 1768920986
    follows: [nixpkgs]
secrets:
  disk: {kind: password, per: node}
  recovery: {kind: password, per: fleet}
defaults:
  target: {nixos: "25.11", systemd: 258}
  access:
    user: root
    authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
  outputs: [nixos]
