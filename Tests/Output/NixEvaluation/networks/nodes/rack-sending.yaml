# Balanced sending, without help from the switch.
node: rack-sending
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:17:01", "52:54:00:31:17:02"], mode: balance-tlb, addresses: {lan: 10.30.0.47}}
