#!/usr/bin/python3 -IS
"""daemon.py PORT: answers each request with what it was started with, what it has read, and whether it can write its data.

/cgi-bin/records?VARIABLE=[NUMBER] stores that record in the variable's directory, and lists all that are there.
"""

import json
import os
import re
import resource
import signal
import socket
import sys

BUILD = "first"
read: dict[str, str] = {}


def reread(*_: object) -> None:
    for name in "CONFIG", "SECRET", "PAGES":
        if name in os.environ:
            with open(os.environ[name]) as file:
                read[name.lower()] = file.read().strip()


def can_write(top: str) -> bool:
    """Into each directory below, as a task may have made one."""
    try:
        for directory in [top] + [entry.path for entry in os.scandir(top) if entry.is_dir()]:
            os.close(os.open(f"{directory}/.trial", os.O_CREAT | os.O_WRONLY))
            os.remove(f"{directory}/.trial")
    except OSError:
        return False
    return True


def records(variable: str, number: str) -> str:
    if number:
        with open(f"{os.environ[variable]}/record-{number}", "w") as file:
            file.write(f"{number}\n")
    found = ""
    for entry in os.scandir(os.environ[variable]):
        if entry.name.startswith("record-"):
            with open(entry) as file:
                found += file.read()
    return found


reread()
signal.signal(signal.SIGHUP, reread)
with socket.socket(fileno=3) if "LISTEN_FDS" in os.environ else socket.create_server(("", int(sys.argv[1]))) as server:
    while True:
        link, _ = server.accept()
        with link:
            answer = read | {"build": BUILD, "word": os.environ.get("WORD"), "files": resource.getrlimit(resource.RLIMIT_NOFILE)[0],
                             "writes": all(can_write(os.environ[name]) for name in ("DATA", "EXPORTS") if name in os.environ)}
            try:
                link.settimeout(5)
                query = re.match(r"GET /cgi-bin/records\?(\w+)=(\d*)", link.recv(4096).decode(errors="replace"))
                body = records(*query.groups()) if query else json.dumps(answer)
                link.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + body.encode())
            except (OSError, KeyError):
                pass
