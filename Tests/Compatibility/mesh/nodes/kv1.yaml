node: kv1
addresses: {lan: 192.0.2.21, vpn: 198.51.100.21}
services: [kv, notes, backup]
