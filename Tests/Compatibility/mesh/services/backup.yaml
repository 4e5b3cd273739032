service: backup
environment:
  NODE: {node: name}
  DIRECTORIES: {node: data-directories}
  KEEP: --keep-last 5
  STOP: kv
  WAIT: 0
  RESTIC_REPOSITORY: /var/backups/restic
  SCRIPT: {file: script}
tasks:
  save: {schedule: daily, run-as: root, script: exec bash "$SCRIPT" save}
  restore: {when: restore, run-as: root, script: exec bash "$SCRIPT" restore "$@"}
files:
  script: {path: /etc/restic-backup/backup.sh, builtin: backup}
