service: clock
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, exec sleep infinity]
sandbox: {preset: application}
health: {steady: 0s}
