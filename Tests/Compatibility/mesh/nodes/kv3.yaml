node: kv3
addresses: {lan: 192.0.2.23}
services: [kv]
# With another port, only the name of its group tells the other voters what this peer is.
override: {kv: {ports: {peer: {tcp: 2381}}}}
