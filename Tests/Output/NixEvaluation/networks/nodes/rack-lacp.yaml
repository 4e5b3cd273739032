# Two cables in a port channel.
node: rack-lacp
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:11:01", "52:54:00:31:11:02"], mode: 802.3ad, addresses: {lan: 10.30.0.41, six: "fd00:30::41"}}
