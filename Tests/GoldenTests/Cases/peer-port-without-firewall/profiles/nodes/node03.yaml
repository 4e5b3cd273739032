node: node03
roles: [server]
target: {distribution: debian, version: "13"}
addresses: {lan: 10.1.0.13}
