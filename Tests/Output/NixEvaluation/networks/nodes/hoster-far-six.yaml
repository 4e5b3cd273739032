# An IPv6 router outside the machine's block.
node: hoster-far-six
roles: [server]
mac: "52:54:00:31:04:01"
addresses: {routed: 203.0.113.71, far-six: "2001:db8:2:1::1"}
