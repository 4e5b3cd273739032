# Two VLANs on a card, one of them with jumbo frames.
node: rack-mixed-frames
roles: [server]
links:
  port: {mac: "52:54:00:31:25:01"}
  front: {vlan: 10, on: port, addresses: {lan: 10.30.0.55}}
  back: {vlan: 31, on: port, addresses: {storage: 10.31.0.55}}
