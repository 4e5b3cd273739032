service: backup
environment: {STOP: store, INTERRUPT: stores}
tasks: {restore: {when: restore, script: restore}}
files:
  script: {path: /etc/restic-backup/backup.sh, builtin: backup}
