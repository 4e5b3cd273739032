service: db
container: {from: "postgres:17"}
ports:
  sql: {tcp: 5432, from: [local]}
credentials: {password: {secret: admin}}
environment: {POSTGRES_PASSWORD: {secret-value: password}}
