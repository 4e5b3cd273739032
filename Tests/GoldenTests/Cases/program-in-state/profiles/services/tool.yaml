service: tool
program: {server: {path: /var/lib/tool/server}}
command: [{program: server}]
state: {data: 1GiB}
