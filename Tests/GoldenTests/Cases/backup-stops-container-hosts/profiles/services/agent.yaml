service: agent
program: {daemon: {path: /usr/bin/agent}}
command: [{program: daemon}]
user: root
state: {data: 1GiB}
sandbox: {preset: container-host}
