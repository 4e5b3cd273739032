service: postgresql
packages: [postgresql-15]
existing-unit: postgresql@15-main
user: postgres
ports: {sql: {tcp: 5432, from: [peers]}}
files:
  server: {path: /etc/postgresql/15/main/conf.d/server.conf, text: "listen_addresses = '*'"}
  hba: {path: /etc/postgresql/15/main/pg_hba.conf, text: local all postgres peer}
health: {ready: {command: [/usr/bin/pg_isready]}, steady: 1s}
