# A static port channel of three cables.
node: rack-round-robin
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:14:01", "52:54:00:31:14:02", "52:54:00:31:14:03"], mode: balance-rr, addresses: {lan: 10.30.0.44}}
