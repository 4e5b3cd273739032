# IPv6 only, with an address for each site.
node: hoster-six
roles: [server]
mac: "52:54:00:31:06:01"
addresses: {global: ["2001:db8:1::36", "2001:db8:1::1:36"]}
