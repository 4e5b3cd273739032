# One bond for clients, and one with jumbo frames for storage.
node: rack-two-bonds
roles: [server]
links:
  front: {bond: ["52:54:00:31:19:01", "52:54:00:31:19:02"], addresses: {lan: 10.30.0.49}}
  back: {bond: ["52:54:00:31:19:03", "52:54:00:31:19:04"], addresses: {storage: 10.31.0.49}}
