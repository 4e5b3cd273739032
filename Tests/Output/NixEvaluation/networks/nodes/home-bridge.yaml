# A bridge that asks for its address.
node: home-bridge
roles: [server]
links:
  port: {mac: "52:54:00:31:30:01"}
  br0: {bridge: [port], addresses: {dsl: dhcp}}
