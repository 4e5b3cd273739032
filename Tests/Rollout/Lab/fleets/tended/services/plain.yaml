service: plain
program: {sleep: {path: /usr/bin/sleep}}
command: [{program: sleep}, infinity]
health: {steady: 1s}
tasks:
  job: {schedule: "2199-01-01", timeout: 5s, script: . /etc/job}
