service: nginx
existing-unit: nginx.service
user: nginx
credentials:
  token: {secret: token, path: /var/lib/nginx-secrets/token}
ports: {http: {tcp: 80, from: [clients]}}
