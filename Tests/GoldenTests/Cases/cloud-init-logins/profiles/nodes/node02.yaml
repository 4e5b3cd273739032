node: node02
roles: [server]
addresses: {lan: 10.1.0.12}
target: {distribution: debian, version: "13"}
outputs+: [cloud-init]
access: {authorized-keys: []}
