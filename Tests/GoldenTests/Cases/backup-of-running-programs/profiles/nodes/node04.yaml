node: node04
addresses: {lan: 10.1.0.14}
target: {distribution: debian, version: "13"}
firewall: true
services: [backup, db, queue, stopped, uploads, site]
