# A port channel that carries tagged frames only.
node: rack-trunk
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:12:01", "52:54:00:31:12:02"], mode: 802.3ad, mtu: 9000}
  front: {vlan: 10, on: bond0, mtu: 1500, addresses: {lan: 10.30.0.42}}
  back: {vlan: 31, on: bond0, addresses: {storage: 10.31.0.42}}
