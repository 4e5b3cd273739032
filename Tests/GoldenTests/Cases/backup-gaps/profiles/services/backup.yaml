service: backup
environment: {STOP: mysql}
tasks: {restore: {when: restore, script: restore}}
files: {script: {builtin: backup}}
