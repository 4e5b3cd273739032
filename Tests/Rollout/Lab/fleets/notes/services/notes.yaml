service: notes
program: {sh: {path: /usr/bin/sh}}
# It fails if it cannot write to its records, and leaves a copy of those that it has started with.
command: [{program: sh}, -ec, 'cd "$STATE_DIRECTORY"; : >>records; cat records >served; exec sleep infinity']
state: {data: 1MiB}
health: {steady: 1s}
