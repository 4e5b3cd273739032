service: backup
tasks:
  restore: {when: restore, script: "true"}
