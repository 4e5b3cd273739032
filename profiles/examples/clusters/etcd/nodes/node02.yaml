node: node02
roles: [server]
mac: "52:54:00:10:00:02"
addresses: {lan: 10.77.0.12}
access: {ssh: 10.77.0.12, user: root}
