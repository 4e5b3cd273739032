# A public block, with name servers behind the router.
node: hoster-block
roles: [server]
mac: "52:54:00:31:00:01"
addresses: {routed: 203.0.113.70}
