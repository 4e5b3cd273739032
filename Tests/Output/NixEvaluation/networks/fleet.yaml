# Networks as hosters, racks and homes have them, and the machines in them: each node is one that must come up.
fleet: {schema: 1, name: networks, domain: net.internal, formed: false, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

networks:
  lan: {cidr: 10.30.0.0/24, gateway: 10.30.0.1, dns: [10.30.0.1], routes: {10.40.0.0/16: 10.30.0.254}}
  storage: {cidr: 10.31.0.0/24, mtu: 9000}
  home: {cidr: 10.32.0.0/24}
  six: {cidr: "fd00:30::/64", gateway: "fe80::1", dns: ["fd00:30::53"]}
  hosted: {cidr: 185.12.64.10/32, gateway: 172.31.1.1, dns: [185.12.64.1]}
  extra: {cidr: 185.12.65.0/29, gateway: 185.12.64.254, on-link: true}
  routed: {cidr: 203.0.113.64/26, gateway: 203.0.113.65, dns: [198.51.100.53, 198.51.100.54]}
  pair: {cidr: 203.0.113.0/31, gateway: 203.0.113.0}
  transfer: {cidr: 203.0.113.4/30, gateway: 203.0.113.5}
  single: {cidr: 203.0.113.200/32, gateway: 169.254.0.1}
  floating: {cidr: 203.0.113.201/32}
  private: {cidr: 10.50.0.0/24, mtu: 1400, routes: {10.51.0.0/16: 10.50.0.1}}
  global: {cidr: "2001:db8:1::/64", gateway: "2001:db8:1::1", dns: ["2001:db8:ffff::53"]}
  far-six: {cidr: "2001:db8:2:1::/64", gateway: "2001:db8:2:ff:ff:ff:ff:ff", on-link: true}
  single-six: {cidr: "2001:db8:3::7/128", gateway: "2001:db8:3::1"}
  pair-six: {cidr: "2001:db8:4::2/127", gateway: "2001:db8:4::2"}
  inner-six: {cidr: "fd00:50::/64", routes: {"fd00:51::/48": "fd00:50::1", "fd00:52::/48": "fe80::2"}}
  management: {cidr: 10.60.0.0/24, routes: {10.61.0.0/16: 10.60.0.1, 172.16.0.0/16: 10.60.0.2}}
  dsl: {cidr: 192.168.178.0/24, gateway: 192.168.178.1, dns: [192.168.178.1], mtu: 1492}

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
  access:
    authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
  services: [exporter]
  nix: nix/hoster.nix
