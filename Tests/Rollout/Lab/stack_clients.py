"""Clients of the stacks' servers, which share no code with imagegen, and a writer that remembers what was acknowledged."""

import base64
import concurrent.futures
import contextlib
import hashlib
import hmac
import itertools
import json
import os
import socket
import struct
import threading
import time
import urllib.request
from collections.abc import Callable, Iterable
from typing import Any, Self

from lab import Lab, eventually
from stack import Stack


class Network:
    """Makes connections from a thread that lives in the lab's network. The tests stay outside, as the lab's user does."""

    def __init__(self, stack: Stack) -> None:
        process = json.loads(stack.type("imagegen lab up --format json --quiet"))["process"]
        self.inside = concurrent.futures.ThreadPoolExecutor(1, initializer=Lab.enter, initargs=[os.open(f"/proc/{process}/ns/net", os.O_RDONLY)])
        stack.cleanup(self.inside.shutdown)

    def connect(self, address: str, port: int, seconds: float = 10) -> socket.socket:
        connection = self.inside.submit(socket.socket).result()
        connection.settimeout(seconds)
        try:
            connection.connect((address, port))
        except OSError:
            connection.close()
            raise
        return connection

    def json(self, url: str) -> Any:
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with self.inside.submit(direct.open, url, timeout=10).result() as answer:
            return json.load(answer)


class Connection:
    def __init__(self, connection: socket.socket) -> None:
        self.stream = connection.makefile("rwb")
        connection.close()

    def send(self, data: bytes) -> None:
        self.stream.write(data)
        self.stream.flush()

    def read(self, count: int) -> bytes:
        if len(data := self.stream.read(count)) < count:
            raise OSError("closed")
        return data

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.stream.close()


class Redis(Connection):
    def ask(self, *words: object) -> Any:
        self.send("".join([f"*{len(words)}\r\n", *(f"${len(str(word))}\r\n{word}\r\n" for word in words)]).encode())
        return self.answer()

    def answer(self) -> Any:
        kind, text = self.read(1), self.stream.readline().decode().strip()
        if kind == b"-":
            raise OSError(text)
        if kind == b"*":
            return [self.answer() for _ in range(int(text))]
        return self.read(int(text) + 2)[:-2].decode() if kind == b"$" and text != "-1" else text


class Postgres(Connection):
    def log_in(self, user: str, password: str) -> None:
        """With SCRAM-SHA-256 (RFC 5802) alone, so a server that wants no password is an error too."""
        self.tell(b"", struct.pack("!I", 3 << 16) + f"user\0{user}\0\0".encode())
        assert b"SCRAM-SHA-256" in self.until(b"R")[-1][1]
        first = f"n=,r={os.urandom(12).hex()}"
        self.tell(b"p", b"SCRAM-SHA-256\0" + struct.pack("!I", len(first) + 3) + f"n,,{first}".encode())
        challenge = self.until(b"R")[-1][1][4:].decode()
        nonce, salt, rounds = (part[2:] for part in challenge.split(","))
        key = hmac.digest(hashlib.pbkdf2_hmac("sha256", password.encode(), base64.b64decode(salt), int(rounds)), b"Client Key", "sha256")
        signature = hmac.digest(hashlib.sha256(key).digest(), f"{first},{challenge},c=biws,r={nonce}".encode(), "sha256")
        proof = base64.b64encode(bytes(one ^ other for one, other in zip(key, signature, strict=True)))
        self.tell(b"p", f"c=biws,r={nonce},p=".encode() + proof)
        self.until(b"Z")

    def ask(self, statement: str) -> list[str]:
        """The values of a result with one column."""
        self.tell(b"Q", statement.encode() + b"\0")
        return [body[6:].decode() for kind, body in self.until(b"Z") if kind == b"D"]

    def tell(self, kind: bytes, body: bytes) -> None:
        self.send(kind + struct.pack("!I", len(body) + 4) + body)

    def until(self, last: bytes) -> list[tuple[bytes, bytes]]:
        messages: list[tuple[bytes, bytes]] = []
        while not messages or messages[-1][0] != last:
            kind, size = struct.unpack("!cI", self.read(5))
            messages.append((kind, self.read(size - 4)))
            if kind == b"E":
                raise OSError(messages[-1][1].decode().replace("\0", " "))
        return messages


class Writer:
    """Writes twenty numbers a second. Like an application, it stays with its connection until that fails."""

    def __init__(self, connect: Callable[[], Connection], put: Callable[[Any, int], object]) -> None:
        self.connect, self.put = connect, put
        self.acknowledged: dict[int, float] = {}
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self.write, daemon=True)

    def __enter__(self) -> Self:
        self.thread.start()
        self.wait_for_a_write()
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        try:
            if not failure:
                self.wait_for_a_write()
        finally:
            self.stopped.set()
            self.thread.join()

    def wait_for_a_write(self) -> None:
        count = len(self.acknowledged)
        eventually(lambda: len(self.acknowledged) > count)

    def write(self) -> None:
        numbers = itertools.count(time.time_ns())
        while not self.stopped.wait(0.1):
            with contextlib.suppress(OSError), contextlib.closing(self.connect()) as connection:
                while not self.stopped.wait(0.05):
                    self.put(connection, number := next(numbers))
                    self.acknowledged[number] = time.monotonic()

    def lost(self, stored: Iterable[str]) -> set[int]:
        return set(self.acknowledged) - set(map(int, stored))

    @property
    def longest_pause_ms(self) -> int:
        return round(1000 * max(after - before for before, after in itertools.pairwise(self.acknowledged.values())))
