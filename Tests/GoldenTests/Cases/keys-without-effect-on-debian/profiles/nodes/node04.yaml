node: node04
addresses: {lan: 10.1.0.14}
target: {distribution: ubuntu, version: "22.04", systemd: 252}
packages: [jq]
sysctl: {net.core.somaxconn: 1234}
machine: {processors: 4}
