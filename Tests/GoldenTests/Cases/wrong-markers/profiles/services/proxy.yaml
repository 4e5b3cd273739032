service: proxy
existing-unit: haproxy
files:
  config:
    path: /etc/haproxy/haproxy.cfg
    text: |
      bind @PORT@
      server @NAME@ @ADDRESS@
      # @NOTE@
    fill:
      "@PROT@": 80
      "@NAME@": [a, b]
      "@ADDRESS@": {each: web, port: http, as: "{address}"}
      "@NOTE@": "two\nlines"
  settings: {path: /etc/haproxy/settings.json, json: {a: 1}, keep: [a]}
