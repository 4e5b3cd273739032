fleet: {schema: 1, name: module-unit, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
authorities:
  office: {key: ecdsa-p256}
inputs:
  nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11, rev: 687f05a9184cad4eaf905c48b63649e3a86f5433,
            nar-hash: sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=, last-modified: 1779102034}
  disko: {github: nix-community/disko, ref: latest, rev: de5708739256238fb912c62f03988815db89ec9a,
          nar-hash: sha256-CNzzBsRhq7gg4BMBuTDObiWDH/rFYHEuDRVOwCcwXw4=, last-modified: 1768920986, follows: [nixpkgs]}
