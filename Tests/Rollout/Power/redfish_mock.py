"""A strict Redfish BMC on loopback. None of its paths below the root can be guessed."""
import base64
import json
import socket
import socketserver
import ssl
import threading
from dataclasses import dataclass
from email.message import Message
from http.server import BaseHTTPRequestHandler
from typing import ClassVar

from bmc_machine import PASSWORD, USER

SYSTEMS = "/redfish/v1/Hosts"
TARGET, ENABLED = "BootSourceOverrideTarget", "BootSourceOverrideEnabled"
TARGETS = {"Pxe": "network", "Hdd": "disk", "None": None}


@dataclass
class Request:
    method: str
    path: str
    headers: Message
    body: object


def error(status, identifier="Base.1.0.GeneralError"):
    return status, {"error": {"@Message.ExtendedInfo": [{"MessageId": identifier}]}}, {}


def link(path):
    return {"@odata.id": path}


class Handler(BaseHTTPRequestHandler):
    def setup(self):
        self.request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        super().setup()

    def handle(self):
        try:
            super().handle()
        except OSError:
            pass  # The client has refused the key, or the length of the answer.

    def serve(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        answer = self.server.admit(Request(self.command, self.path, self.headers, body))
        if answer is None:
            return
        status, content, headers = answer
        data = content if isinstance(content, bytes) else json.dumps(content).encode()
        self.send_response_only(status)
        for name, value in {**headers, "Content-Length": len(data)}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PATCH = serve


class RedfishMock(socketserver.ThreadingTCPServer):
    """Serves until `close`. An answer is (status, body, headers), or None for one that is lost."""

    daemon_threads = allow_reuse_address = True
    protocol = "redfish"
    tag = '"1"'
    reset_types: ClassVar = {"On": "on", "ForceOff": "off", "GracefulShutdown": "shutdown", "ForceRestart": "reset"}

    def __init__(self, machines, certificate, password=PASSWORD, port=0):
        super().__init__(("127.0.0.1", port), Handler)
        self.machines = {f"{SYSTEMS}/Blade{number}": machine for number, machine in enumerate(machines, 1)}
        self.password, self.pin = password, certificate.pin
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.requests = []
        self.turn = threading.Lock()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate.path, certificate.key)
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=[None], daemon=True).start()

    def close(self):
        if self.socket.fileno() >= 0:
            self.socket.shutdown(socket.SHUT_RDWR)
            self.shutdown()
            self.server_close()

    @property
    def logins(self):
        return sum("Authorization" in request.headers for request in self.requests)

    def admit(self, request):
        self.requests.append(request)
        login = "Basic " + base64.b64encode(f"{USER}:{self.password}".encode()).decode()
        if request.path != "/redfish/v1/" and request.headers["Authorization"] != login:
            return error(401)
        if request.body and request.headers["Content-Type"] != "application/json":
            return error(415)
        if request.headers["Accept-Encoding"] != "identity":
            return error(406)
        if not self.turn.acquire(blocking=False):
            return error(500, "TwoRequestsAtOnce")
        try:
            return self.answer(request)
        finally:
            self.turn.release()

    def answer(self, request):
        if request.method == "GET" and request.path in self.resources():
            return 200, self.resources()[request.path], {"ETag": self.tag}
        for path, machine in self.machines.items():
            if (request.method, request.path) == ("PATCH", path):
                return self.patch(machine, request)
            if (request.method, request.path) == ("POST", path + "/Switch"):
                return self.switch(machine, request.body["ResetType"])
        return error(404)

    def resources(self):
        found = {"/redfish/v1/": {"Systems": link(SYSTEMS)}, SYSTEMS: {"Members": list(map(link, self.machines))}}
        for path, machine in self.machines.items():
            found[path] = self.system(path, machine)
            found[path + "/Cards"] = {"Members": [link(path + "/Cards/1")]}
            found[path + "/Cards/1"] = {"MACAddress": machine.mac.upper()}
        return found

    def system(self, path, machine):
        mode = "Disabled" if not machine.override else "Continuous" if machine.is_lasting else "Once"
        action = {"target": path + "/Switch", "ResetType@Redfish.AllowableValues": list(self.reset_types)}
        return {
            "UUID": machine.uuid, "SerialNumber": machine.serial, "PowerState": "On" if machine.is_on else "Off",
            "EthernetInterfaces": link(path + "/Cards"), "Actions": {"#ComputerSystem.Reset": action},
            "Boot": {TARGET: next(name for name in TARGETS if TARGETS[name] == machine.override), ENABLED: mode},
        }

    def takes(self, tag):
        return tag == self.tag

    def patch(self, machine, request):
        if not self.takes(request.headers["If-Match"]):
            return error(412)
        boot = request.body["Boot"]
        if len(request.body) > 1 or set(boot) - {TARGET, ENABLED}:
            return error(400, "Base.1.0.PropertyNotWritable")
        machine.set_boot(None if boot[ENABLED] == "Disabled" else TARGETS[boot[TARGET]], boot[ENABLED] == "Continuous")
        return 204, b"", {}

    def switch(self, machine, kind):
        if kind not in self.reset_types:
            return error(400, "Base.1.0.ActionParameterNotSupported")
        if machine.is_on == (self.reset_types[kind] == "on"):
            return error(409)
        machine.signal(self.reset_types[kind])
        return 204, b"", {}
