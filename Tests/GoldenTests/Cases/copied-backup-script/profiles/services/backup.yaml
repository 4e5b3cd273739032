service: backup
tasks: {restore: {when: restore, script: restore}}
files:
  script:
    text: |
      #!/bin/bash
      # backup.sh save [--anew] | restore
