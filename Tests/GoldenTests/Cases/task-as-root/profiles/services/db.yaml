service: db
existing-unit: mariadb
state: {dumps: 1GiB}
tasks:
  dump: {script: dump}
  check: {run-as: root, script: check}
  nightly: {schedule: daily, run-as: service, script: dump}
  save: {also-before: [upgrade], run-as: service, script: dump}
