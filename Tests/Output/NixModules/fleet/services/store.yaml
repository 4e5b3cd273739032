service: store
program:
  server: {nix: "self#store", payload: payloads/store, executable: server, sha256: e6ff7c00d400a9beb3d9d07925d5874877aa8f4c103d3383542fe58857b1fdd8}
command: [{program: server}, --password-file, {secret: admin}]
user: store
ports: {api: {tcp: 7000, from: [clients]}}
credentials: {admin: {secret: admin}}
environment: {ADMIN: {secret-value: admin}}
health: {live: {tcp: api}}
working-directory: /opt/store
tasks:
  backup: {script: ./server backup}
