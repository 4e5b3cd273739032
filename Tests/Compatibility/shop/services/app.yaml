service: app
description: release 1
program: {main: {path: /bin/sleep}}
command: [{program: main}, infinity]
requires: [store]
credentials:
  token: {secret: token}
files:
  config: {toml: {level: info}}
tasks:
  say: {script: 'echo "$@"'}
