service: db
container: {archive: postgres.tar}
ports: {sql: {tcp: 5432, from: [local]}}
state: {data: {at: /data}}
environment: {EDITION: first}
start: {timeout: 20min, stop-timeout: 5min}
health: {live: {tcp: sql}}
tasks:
  sql: {script: 'psql --no-align --tuples-only --command "$1"'}
  guards: {script: /guards}
  # This one gets a container of its own.
  early-guards: {when: before-rollout, script: /guards}
