service: backup
environment: {STOP: mysql}
tasks: {restore: {when: restore, script: restore}}
files:
  script:
    text: |
      #!/bin/bash
      # backup.sh save [--anew] | restore
