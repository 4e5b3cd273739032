service: db
container: {from: docker.io/library/mariadb@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
state: {data: {size: 1MiB, at: /var/lib/mysql}}
