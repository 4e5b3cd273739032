node: node03
roles: [server]
mac: "52:54:00:10:00:03"
addresses: {lan: 10.77.0.13}
access: {ssh: 10.77.0.13, user: root}
