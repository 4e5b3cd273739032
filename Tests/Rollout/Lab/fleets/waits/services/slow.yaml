service: slow
program: {main: {nix: "self#slow", payload: payloads/page, executable: slow, sha256: d340749744b0aac8c7bbed1360498ea86d345bdaf46dd3565820b7d9d518065d}}
command: [{program: main}, serve]
start: {restart: always, restart-delay: 1s, timeout: 15s}
ports: {http: {tcp: 8000, from: [local]}}
health: {ready: {http: http}, steady: 0s}
