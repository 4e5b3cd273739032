service: hopeful
program: {main: {nix: "self#hopeful", payload: payloads/page, executable: hopeful, sha256: d340749744b0aac8c7bbed1360498ea86d345bdaf46dd3565820b7d9d518065d}}
command: [{program: main}, ask]
start: {restart: always, restart-delay: 1s}
wants: [slow.healthy]
