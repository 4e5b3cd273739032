service: db
program: {sh: {path: /bin/sh}}
command: [{program: sh}, {file: config}]
user: db
credentials: {admin: {secret: admin}}
files:
  config: {text: follow nobody, keep: [follow]}
  login: {json: {password: {secret-value: admin}}}
validate: [/bin/sh, -n, {file: config}]
health:
  leader: {command: [/bin/sh, -c, exit 0]}
tasks:
  migrate: {when: before-rollout, script: migrate}
