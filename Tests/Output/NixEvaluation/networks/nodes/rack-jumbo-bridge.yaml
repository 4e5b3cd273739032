# A bridge in a network with jumbo frames.
node: rack-jumbo-bridge
roles: [server]
links:
  front: {mac: "52:54:00:31:22:01", addresses: {lan: 10.30.0.52}}
  port: {mac: "52:54:00:31:22:02"}
  br0: {bridge: [port], addresses: {storage: 10.31.0.52}}
