node: node04
addresses: {lan: 10.1.0.14}
target: {distribution: debian, version: "13"}
services: [db, tools]
