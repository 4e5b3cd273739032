# The provider's VLAN on one card, the flat on two others.
node: home-router
roles: [server]
links:
  modem: {mac: "52:54:00:31:31:01"}
  wan: {vlan: 7, on: modem, addresses: {routed: dhcp}}
  left: {mac: "52:54:00:31:31:02"}
  right: {mac: "52:54:00:31:31:03"}
  flat: {bridge: [left, right], addresses: {home: 10.32.0.61}}
