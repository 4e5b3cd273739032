service: worker
instances: [one, two]
program:
  server: {nix: "nixpkgs#hello", executable: hello}
command: [{program: server}]
