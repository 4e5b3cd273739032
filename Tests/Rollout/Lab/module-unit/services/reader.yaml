service: reader
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, exec sleep infinity]
requires: [site]
health: {steady: 1s}
