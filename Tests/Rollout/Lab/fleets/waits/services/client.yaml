service: client
program: {main: {nix: "self#client", payload: payloads/page, executable: client, sha256: d340749744b0aac8c7bbed1360498ea86d345bdaf46dd3565820b7d9d518065d}}
command: [{program: main}, ask]
start: {restart: always, restart-delay: 1s}
requires: [slow.healthy]
