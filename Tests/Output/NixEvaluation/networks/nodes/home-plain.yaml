# What a home router hands out.
node: home-plain
roles: [server]
mac: "52:54:00:31:26:01"
addresses: {dsl: dhcp, global: slaac}
