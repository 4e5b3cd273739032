service: db
existing-unit: mariadb
user: mysql
replaces: [mariadb]
packages: [mariadb-server]
replaces-packages: [mariadb-server]
