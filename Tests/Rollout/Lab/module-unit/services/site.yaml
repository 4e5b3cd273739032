service: site
existing-unit: site.service
user: daemon
credentials:
  tls: {certificate: office, paths: {certificate: /var/lib/tls/site.crt, key: /var/lib/tls/site.key, authority: /var/lib/tls/ca.crt}}
ports: {https: {tcp: 8443, network: lan, from: [clients]}}
health: {ready: {https: https}, steady: 1s}
