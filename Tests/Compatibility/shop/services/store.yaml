service: store
description: keeps the orders
program: {main: {path: /bin/sleep}}
command: [{program: main}, infinity]
state: {data: 1MiB}
credentials:
  peer: {certificate: peers, usage: [server, client]}
tasks:
  leave: {when: remove-member, run-as: root, script: 'echo "$MEMBER"'}
