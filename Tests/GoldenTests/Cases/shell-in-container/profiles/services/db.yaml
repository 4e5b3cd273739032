service: db
container: {from: "postgres:17"}
command: [sh, -c, migrate && serve]
