node: web1
addresses: {lan: 10.77.0.11}
services: [notes]
