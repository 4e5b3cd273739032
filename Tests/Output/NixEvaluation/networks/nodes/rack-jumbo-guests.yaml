# Jumbo frames through a bridge, a VLAN and a bond.
node: rack-jumbo-guests
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:23:01", "52:54:00:31:23:02"]}
  vlan31: {vlan: 31, on: bond0}
  br31: {bridge: [vlan31], addresses: {storage: 10.31.0.53}}
