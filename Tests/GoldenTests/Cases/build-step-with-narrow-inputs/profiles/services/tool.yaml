service: tool
program:
  server: {source: app/server, build: {command: [make], output: server.bin}}
command: [{program: server}]
sandbox: {preset: network-daemon}
