service: proxy
packages: [nginx]
existing-unit: nginx
reload: true
ports: {http: {tcp: 8080, from: [clients]}}
files:
  site:
    path: /etc/nginx/conf.d/app.conf
    text: |
      upstream app {
        server @APP@;
      }
      server { listen 8080; location / { proxy_pass http://app; } }
    fill: {"@APP@": {each: app, port: web, as: "{address}:{port}"}}
health: {ready: {tcp: http}, steady: 1s}
