# A transfer network, over which one more address is routed.
node: hoster-floating
roles: [server]
mac: "52:54:00:31:02:01"
addresses: {transfer: 203.0.113.6, floating: 203.0.113.201}
