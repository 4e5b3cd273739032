service: app
program: {python: {path: /usr/bin/python3}}
command: [{program: python}, {file: code}, {port: web}]
files:
  code:
    path: /etc/app/serve.py
    text: |
      import http.server, os, sys, time
      class Page(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              self.send_response(500 if os.path.exists("/etc/broken") else 200)
              self.end_headers()
      time.sleep(1)  # Long enough for a client to notice a wrong order.
      http.server.ThreadingHTTPServer(("", int(sys.argv[1])), Page).serve_forever()
ports: {web: {tcp: 8000, from: [peers]}}
sandbox: {preset: application}
health: {ready: {http: web}, steady: 0s}
