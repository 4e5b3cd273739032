service: site
existing-unit: apache2
requires: [db, queue]
ports: {web: {tcp: 80, from: [clients]}}
health: {ready: {http: web, status: [200, 301, 302, 303, 307, 308]}}
