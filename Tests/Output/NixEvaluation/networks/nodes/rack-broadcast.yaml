# Every frame on both cables.
node: rack-broadcast
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:16:01", "52:54:00:31:16:02"], mode: broadcast, addresses: {lan: 10.30.0.46}}
