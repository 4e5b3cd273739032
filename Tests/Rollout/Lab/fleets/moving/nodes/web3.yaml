node: web3
addresses: {lan: 10.77.0.13}
access: {ssh: 10.77.0.13}
services: []
