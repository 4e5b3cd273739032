service: db
existing-unit: mariadb
user: mysql
replaces: [mariadb]
