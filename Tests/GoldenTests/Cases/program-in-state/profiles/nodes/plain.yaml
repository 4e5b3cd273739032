node: plain
target: {distribution: debian, version: "13"}
addresses: {lan: 10.1.0.20}
services: [tool]
