#!/usr/bin/python3
"""hello --config FILE: answers every GET with a greeting. Replace it with your own program."""

import http.server
import json
import pathlib
import socketserver
import sys

CONFIG = json.loads(pathlib.Path(sys.argv[2]).read_text())


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = f"{CONFIG['greeting']} from {CONFIG['node']}\n".encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True


Server(("", CONFIG["port"]), Handler).serve_forever()
