service: cache
program: {sh: {path: /bin/sh}}
command: [{program: sh}]
user: archive
state: {data: 1MiB}
has-data: false
