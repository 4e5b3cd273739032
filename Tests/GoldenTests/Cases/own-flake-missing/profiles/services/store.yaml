service: store
existing-unit: etcd.service
