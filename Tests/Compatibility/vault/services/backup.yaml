service: backup
environment:
  DIRECTORIES: {node: data-directories}
  SCRIPT: {file: script}
tasks:
  restore: {when: restore, run-as: root, script: exec bash "$SCRIPT" restore "$@"}
files:
  script: {path: /etc/restic-backup/backup.sh, builtin: backup}
