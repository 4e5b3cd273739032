service: restarted
existing-unit: haproxy
reload: true
files: {config: {path: /etc/haproxy/haproxy.cfg, text: defaults, restart: true}}
