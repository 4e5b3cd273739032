service: runtime
program: {daemon: {path: /usr/bin/runtime}}
command: [{program: daemon}]
user: root
state: {data: 1GiB}
sandbox: {preset: container-host}
