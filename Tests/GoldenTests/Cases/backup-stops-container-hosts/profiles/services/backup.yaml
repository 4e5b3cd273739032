service: backup
environment: {STOP: agent runtime, CONTAINERS_WITHOUT_DATA: agent agents}
tasks: {restore: {when: restore, script: restore}}
files: {script: {builtin: backup}}
