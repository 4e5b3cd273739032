node: kv2
addresses: {lan: 192.0.2.22}
services: [kv]
