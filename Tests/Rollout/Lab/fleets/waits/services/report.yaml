service: report
requires: [slow.healthy]
tasks:
  send: {schedule: "2099-01-01", run-as: root, script: test ! -e /run/unhealthy}
