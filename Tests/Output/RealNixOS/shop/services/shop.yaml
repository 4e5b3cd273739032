service: shop
program:
  server: {source: app, executable: start}
command: [{program: server}]
user: shop
requires: [postgresql.ready]
state: {data: {path: shop}}
credentials: {token: {secret: token}}
files:
  settings: {path: /etc/shop/settings, text: first}
environment: {PGPORT: "5544", TOKEN_FILE: {secret: token}}
sandbox: {preset: application}
health: {steady: 0s}
tasks:
  migrate:
    when: before-rollout
    script: |
      echo "$(id -un) sees $(cat /etc/shop/settings), $(cat "$TOKEN_FILE") and $(command -v jq)" >>/var/lib/shop/migrations
      for file in /opt/shop/migrations/*; do psql -q -v ON_ERROR_STOP=1 -f "$file"; done
