"""Clients outside the cluster, which share no code with imagegen."""

import base64
import contextlib
import http.client
import itertools
import json
import os
import socket
import ssl
import threading
import time


class Etcd:
    """etcd's JSON gateway, with the certificate of `imagegen secrets --client`."""

    def __init__(self, lab):
        lab.run(f"imagegen secrets {lab.fleet} --client witness --ca clients")
        self.secrets, self.prefix = lab.project / "secrets" / lab.fleet, f"/{time.time_ns()}/"
        self.reload()

    def reload(self):
        context = ssl.create_default_context(cafile=self.secrets / "authorities/clients.crt")
        context.load_cert_chain(*(self.secrets / f"keys/client.witness.clients.{part}" for part in ("crt", "key")))
        self.context = context

    def connect(self, address, seconds):
        return http.client.HTTPSConnection(address, 2379, timeout=seconds, context=self.context)

    def call(self, address, path, seconds=1, **fields):
        body = json.dumps({name: value if isinstance(value, int) else base64.b64encode(value.encode()).decode()
                           for name, value in fields.items()})
        with contextlib.closing(self.connect(address, seconds)) as server:
            server.request("POST", "/v3/" + path, body)
            answer = server.getresponse()
            if answer.status != 200:
                raise OSError(answer.read())
            return json.load(answer)

    def put(self, address, number, seconds=1):
        self.call(address, "kv/put", seconds, key=f"{self.prefix}{number}", value=str(number))

    def numbers(self, address):
        found = self.call(address, "kv/range", 30, key=self.prefix, range_end=self.prefix + "~")
        return {int(base64.b64decode(entry["value"])) for entry in found.get("kvs", [])}

    def leads(self, address):
        status = self.call(address, "maintenance/status", 30)
        return status.get("leader") == status["header"]["member_id"]

    def hand_over(self, leader, successor):
        member = self.call(successor, "maintenance/status", 30)["header"]["member_id"]
        self.call(leader, "maintenance/transfer-leadership", 30, targetID=int(member))

    def members(self, address):
        return sorted(member.get("name", "") for member in self.call(address, "cluster/member/list", 30)["members"])


class PlainEtcd(Etcd):
    """The same without TLS."""

    def __init__(self):
        self.prefix = f"/{time.time_ns()}/"

    def connect(self, address, seconds):
        return http.client.HTTPConnection(address, 2379, timeout=seconds)


class JetStream:
    """As much of the NATS protocol as requests need. `logins`: user and password by address."""

    def __init__(self, lab, port, stream, subject, logins=None):
        self.context = ssl.create_default_context(cafile=lab.project / "secrets" / lab.fleet / "authorities/clients.crt")
        self.port, self.stream, self.subject, self.logins = port, stream, subject, logins or {}

    def ask(self, address, subject, body, seconds=10):
        with socket.create_connection((address, self.port), seconds) as plain:
            plain.recv(65536)
            with self.context.wrap_socket(plain, server_hostname=address) as server, server.makefile("rb") as lines:
                login, data = json.dumps({"verbose": False} | self.logins.get(address, {})), json.dumps(body)
                inbox = os.urandom(8).hex()
                server.sendall(f"CONNECT {login}\r\nSUB {inbox} 1\r\nPUB {subject} {inbox} {len(data)}\r\n{data}\r\n".encode())
                answer = next((json.loads(next(lines)) for line in lines if line.startswith(b"MSG ")), {"error": "closed"})
        if "error" in answer:
            raise OSError(answer["error"])
        return answer

    def put(self, address, number, seconds=1):
        self.ask(address, f"{self.subject}.{number}", number, seconds)

    def numbers(self, address):
        state = self.ask(address, f"$JS.API.STREAM.INFO.{self.stream}", {"subjects_filter": f"{self.subject}.*"})["state"]
        return {int(subject.rpartition(".")[2]) for subject in state.get("subjects", [])}


def works(request, *arguments):
    try:
        request(*arguments)
    except (OSError, http.client.HTTPException):
        return False
    return True


class Witness:
    """Writes ten numbers a second, changes to another node when one fails, and counts the nodes that listen."""

    def __init__(self, client, addresses, port):
        self.client, self.addresses, self.port = client, list(addresses), port
        self.written, self.times, self.fewest = set(), [time.monotonic()], len(self.addresses)
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self.write, self.count)]
        for thread in self.threads:
            thread.start()

    def write(self):
        addresses = itertools.cycle(self.addresses)
        address = next(addresses)
        for number in itertools.count(time.time_ns()):
            due = time.monotonic() + 0.1
            if works(self.client.put, address, number):
                self.written.add(number)
                self.times.append(time.monotonic())
            else:
                address = next(addresses)
            if self.stopped.wait(due - time.monotonic()):
                return

    def count(self):
        while not self.stopped.wait(0.05):
            self.fewest = min(self.fewest, sum(works(self.connect, address) for address in self.addresses))

    def connect(self, address):
        socket.create_connection((address, self.port), 0.5).close()

    def stop(self):
        self.stopped.set()
        for thread in self.threads:
            thread.join()
        self.times.append(time.monotonic())

    def lost(self, address):
        return self.written - self.client.numbers(address)

    @property
    def longest_pause(self):
        return max(after - before for before, after in itertools.pairwise(self.times))
