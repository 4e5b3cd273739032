# A leased address, and a fixed one to find the machine by.
node: home-both
roles: [server]
mac: "52:54:00:31:29:01"
addresses: {dsl: [192.168.178.59, dhcp]}
