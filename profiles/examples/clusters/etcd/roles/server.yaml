role: server
services: [etcd]
