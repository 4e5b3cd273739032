service: metrics
program:
  server: {nix: "nixpkgs#prometheus-node-exporter", executable: node_exporter}
command: [{program: server}, --web.listen-address, {listen: http}]
ports: {http: {tcp: 9100, from: [peers]}}
