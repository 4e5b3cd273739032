# A script in a directory, with an account, a secret, a socket unit and a timer.
service: app
user: app
program:
  server: {source: app, executable: serve}
command: [{program: server}]
ports: {http: {tcp: 8000, from: [local], socket: true}}
credentials:
  token: {secret: token}
tasks:
  clean: {schedule: daily, script: "true"}
