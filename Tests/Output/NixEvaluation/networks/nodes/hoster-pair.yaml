# Point-to-point links of RFC 3021 and RFC 6164.
node: hoster-pair
roles: [server]
mac: "52:54:00:31:01:01"
addresses: {pair: 203.0.113.1, pair-six: "2001:db8:4::3"}
