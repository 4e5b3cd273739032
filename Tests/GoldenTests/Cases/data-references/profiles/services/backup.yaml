service: backup
environment: {DIRECTORIES: {node: data-directories}}
tasks: {restore: {when: restore, script: restore}}
