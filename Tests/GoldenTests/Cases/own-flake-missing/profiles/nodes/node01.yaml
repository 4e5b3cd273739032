node: node01
services: [store]
