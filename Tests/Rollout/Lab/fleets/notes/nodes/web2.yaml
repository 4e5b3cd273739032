node: web2
addresses: {lan: 10.77.0.12}
services: []
