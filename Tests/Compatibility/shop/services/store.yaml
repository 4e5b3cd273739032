service: store
description: keeps the orders
program: {main: {path: /bin/sleep}}
command: [{program: main}, infinity]
state: {data: 1MiB}
credentials:
  peer: {certificate: peers, usage: [server, client]}
tasks:
  leave: {when: remove-member, script: 'echo "$MEMBER"'}
