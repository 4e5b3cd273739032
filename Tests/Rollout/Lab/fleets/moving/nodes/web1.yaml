node: web1
addresses: {lan: 10.77.0.11}
access: {ssh: 10.77.0.11}
services: [app]
