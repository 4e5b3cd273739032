role: server
services+: [nats]
