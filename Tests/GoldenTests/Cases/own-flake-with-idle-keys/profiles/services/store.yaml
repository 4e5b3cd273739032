service: store
existing-unit: etcd.service
ports: {api: {tcp: 2379, from: [peers]}}
