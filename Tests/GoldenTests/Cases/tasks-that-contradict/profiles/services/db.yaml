service: db
existing-unit: mariadb
tasks:
  migrate: {when: after-rollout, one-way: true, script: migrate}
  yield: {when: step-down, script: switchover}
