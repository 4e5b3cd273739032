node: node01
roles: [server]
addresses: {lan: 10.1.0.11}
target: {distribution: debian, version: "13"}
outputs+: [cloud-init]
