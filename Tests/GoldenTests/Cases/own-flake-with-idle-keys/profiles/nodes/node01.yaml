node: node01
services: [store]
target: {architecture: aarch64}
outputs+: [vm]
override: {store: {start: {estimate: 5s}}}
