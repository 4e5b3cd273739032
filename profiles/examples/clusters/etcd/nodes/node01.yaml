node: node01
roles: [server]
mac: "52:54:00:10:00:01"
addresses: {lan: 10.77.0.11}
access: {ssh: 10.77.0.11, user: root}
