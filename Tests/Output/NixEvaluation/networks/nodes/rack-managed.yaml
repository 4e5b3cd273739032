# A card for management, with routes to the offices.
node: rack-managed
roles: [server]
links:
  front: {mac: "52:54:00:31:20:01", addresses: {routed: 203.0.113.73}}
  admin: {mac: "52:54:00:31:20:02", addresses: {management: 10.60.0.50, inner-six: "fd00:50::50"}}
