service: proxy
existing-unit: nginx
ports: {web: {tcp: 80, socket: true}}
