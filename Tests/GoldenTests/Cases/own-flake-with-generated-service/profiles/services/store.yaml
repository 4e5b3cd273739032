service: store
program: {main: {path: /bin/etcd}}
command: [{program: main}]
