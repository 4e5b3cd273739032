service: web
requires: [store.healthy]
tasks: {greet: {script: echo hello}}
