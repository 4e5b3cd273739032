role: server
services+: [etcd]
