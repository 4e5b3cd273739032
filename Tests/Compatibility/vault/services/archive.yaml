service: archive
program:
  server: {source: ../../server, executable: serve}
command: [{program: server}]
user: archive
ports: {web: {tcp: 8000, from: [local]}}
state: {data: 1MiB}
writes: [/srv/kept/files]
health:
  ready: {http: web, path: /, follow-redirects: true}
