service: web
existing-unit: nginx
command: [/bin/nginx]
start: {timeout: 30s, restart: always}
sandbox: {preset: network-daemon}
