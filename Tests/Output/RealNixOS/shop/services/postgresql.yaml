service: postgresql
existing-unit: postgresql.service
ports: {sql: {tcp: 5544, from: [local]}}
health: {ready: {tcp: sql}, steady: 0s}
