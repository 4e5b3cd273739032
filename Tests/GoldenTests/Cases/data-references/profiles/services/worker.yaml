service: worker
program: {worker: {path: /usr/bin/worker}}
command: [{program: worker}, {env: STATE_DIRECTORY}]
instances: [a, b]
state: {data: 1MiB}
environment: {DATA: {state: data}}
tasks: {count: {run-as: root, environment: {ALL: {state: data}}, script: 'du "$ALL"'}}
