service: backup
environment: {STOP: stopped}
tasks: {restore: {when: restore, script: restore}}
files: {script: {builtin: backup}}
