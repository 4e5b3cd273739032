# A VLAN on a bridge on a bond.
node: rack-tagged-bridge
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:24:01", "52:54:00:31:24:02"]}
  br0: {bridge: [bond0], addresses: {lan: 10.30.0.54}}
  admin: {vlan: 60, on: br0, addresses: {management: 10.60.0.54}}
