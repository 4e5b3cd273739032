node: node04
services: [tool]
target: {distribution: debian, version: "12", systemd: 252}
addresses: {lan: 10.1.0.14}
mode: join
