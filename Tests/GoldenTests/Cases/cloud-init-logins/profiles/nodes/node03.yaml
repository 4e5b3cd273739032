node: node03
roles: [server]
addresses: {lan: 10.1.0.13}
target: {distribution: debian, version: "13"}
outputs+: [cloud-init]
access: {user: default}
