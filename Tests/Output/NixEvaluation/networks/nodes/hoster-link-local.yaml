# One IPv4 address behind a link-local router.
node: hoster-link-local
roles: [server]
mac: "52:54:00:31:03:01"
addresses: {single: 203.0.113.200}
