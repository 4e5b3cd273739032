service: queue
program: {server: {path: /usr/bin/python3}}
command: [{program: server}, -m, http.server, "5432", -d, /nonexistent]
ports: {api: {tcp: 5432, from: [peers]}}
