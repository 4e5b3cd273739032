# One IPv6 address and nothing else.
node: hoster-single-six
roles: [server]
mac: "52:54:00:31:05:01"
addresses: {single-six: "2001:db8:3::7"}
