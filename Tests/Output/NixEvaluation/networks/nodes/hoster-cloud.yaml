# IPv4 is leased, IPv6 is not.
node: hoster-cloud
roles: [server]
mac: "52:54:00:31:07:01"
addresses: {routed: dhcp, six: "fd00:30::37"}
