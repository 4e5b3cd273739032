# A bridge for each VLAN of a bond.
node: rack-hypervisor
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:21:01", "52:54:00:31:21:02"]}
  vlan10: {vlan: 10, on: bond0}
  vlan60: {vlan: 60, on: bond0}
  br10: {bridge: [vlan10], addresses: {lan: 10.30.0.51}}
  br60: {bridge: [vlan60], addresses: {management: 10.60.0.51}}
