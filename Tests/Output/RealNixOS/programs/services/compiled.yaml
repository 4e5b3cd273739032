# A dynamically linked program, which the test copies from its own system. NixOS has no link at this path.
service: compiled
program:
  server: {source: payloads/compiled, path: /usr/bin/compiled}
command: [{program: server}]
