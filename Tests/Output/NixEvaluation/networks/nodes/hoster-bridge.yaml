# A bridge whose routers are outside its blocks.
node: hoster-bridge
roles: [server]
links:
  port: {mac: "52:54:00:31:10:01"}
  br0: {bridge: [port], addresses: {extra: 185.12.65.3, six: "fd00:30::40"}}
