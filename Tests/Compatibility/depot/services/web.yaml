service: web
program:
  server:
    source: ../../server
    build: {command: [sh, -c, "rm -rf made; mkdir made; cp serve made; ln -s serve made/start"], output: made}
    executable: serve
command: [{program: server}, {port: http}]
ports: {http: {tcp: 8000, from: [clients]}}
try-first: true
health: {ready: {http: http}}
files:
  pages: {source: ../../pages, path: /opt/pages}
  note: {path: /etc/note, text: of the release}
