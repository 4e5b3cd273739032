service: app
description: release 1
program: {main: {path: /bin/sleep}}
command: [{program: main}, infinity]
user: app
replaces: [cron]
credentials:
  password: {secret: password}
  data: {secret: data}
  token: {secret: token}
  tls: {certificate: site}
environment:
  DATABASE_URL: {secret-value: password, as: "postgres://app:{value}@db/app"}
files:
  config: {path: /etc/app/token.conf, text: token @TOKEN@, fill: {"@TOKEN@": {secret-value: token}}}
tasks:
  migrate: {when: before-rollout, one-way: true, script: echo migrated}
  report: {schedule: "03:00", script: echo reported}
