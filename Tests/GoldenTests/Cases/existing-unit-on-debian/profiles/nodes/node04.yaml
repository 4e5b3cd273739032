node: node04
services: [web]
addresses: {lan: 10.1.0.14}
access: null
target: {distribution: debian, version: "12"}
