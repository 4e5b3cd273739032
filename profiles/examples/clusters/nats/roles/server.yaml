role: server
services: [nats]
