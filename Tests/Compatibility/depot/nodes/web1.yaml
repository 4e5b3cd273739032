node: web1
target: {distribution: debian, version: "12"}
addresses: {lan: 192.168.100.11}
services: [web, box]
