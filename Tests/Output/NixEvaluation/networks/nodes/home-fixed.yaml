# A fixed address for forwarded ports.
node: home-fixed
roles: [server]
mac: "52:54:00:31:27:01"
addresses: {dsl: 192.168.178.57, global: slaac}
