# Both addresses from DHCP servers.
node: home-leased-six
roles: [server]
mac: "52:54:00:31:28:01"
addresses: {dsl: dhcp, global: dhcp}
