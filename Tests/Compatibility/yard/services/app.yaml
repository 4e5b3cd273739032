service: app
description: release 1
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, '! grep -q refused "$0" && exec sleep infinity', {secret: token}]
user: app
state: {data: 1MiB}
ports: {http: {tcp: 8000, from: [clients], socket: true}}
start: {attempts: 3, restart-delay: 100ms}
sandbox: {preset: application}
health: {steady: 1s}
credentials:
  password: {secret: password}
  data: {secret: data}
  token: {secret: token}
  peer: {certificate: peers, usage: [server]}
files:
  note: {path: /etc/note, text: of the release}
  peers: {path: /etc/app/conf.d/peers, text: "follow nobody\n", keep: [follow]}
tasks:
  drain: {when: before-update, also-before: [rollback], script: "true"}
  undrain: {when: after-update, run-as: root, script: "test ! -e /run/stuck && touch /run/undrained"}
