service: other
program:
  server: {nix: "self#other", payload: payloads/other/server, sha256: 7994c7881558bd72c4dfe4fedb9780b955f67b98a0fd675629e1da888bc0d783}
command: [{program: server}]
