fleet: {schema: 1, name: lab, domain: lab.internal, formed: false, imagegen: 0.6.0}
release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
networks:
  public: {}
  lan: {cidr: 10.1.0.0/24, dns: [10.1.0.1], names: hosts-file}
authorities:
  cluster: {key: ecdsa-p256, days: 3650, leaf-days: 825}
secrets:
  admin: {kind: password, per: fleet}
groups:
  store: {service: store, voters: [node01, node02, node03], leader: node01}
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
defaults:
  mode: bootstrap
  access:
    authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
