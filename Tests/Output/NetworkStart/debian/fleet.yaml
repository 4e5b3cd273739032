# The nodes of NixEvaluation/networks as Debian hosts that leave their network to the profile.
fleet: {schema: 1, name: started, domain: net.internal, formed: false, imagegen: 0.6.0}
uses: ../../NixEvaluation/networks
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

defaults:
  target: {distribution: debian, version: "12"}
  networkd: true
  outputs: [files]
  nix: null
  services: []
