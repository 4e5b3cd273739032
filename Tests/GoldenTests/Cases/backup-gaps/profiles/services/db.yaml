service: db
existing-unit: mariadb
state: {data: {path: mysql}}
