# A static port channel that keeps frames in order.
node: rack-hashed
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:15:01", "52:54:00:31:15:02"], mode: balance-xor, addresses: {lan: 10.30.0.45}}
