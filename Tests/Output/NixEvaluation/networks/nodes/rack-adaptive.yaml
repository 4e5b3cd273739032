# Balanced sending and receiving, without help from the switch.
node: rack-adaptive
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:18:01", "52:54:00:31:18:02"], mode: balance-alb, addresses: {lan: 10.30.0.48}}
