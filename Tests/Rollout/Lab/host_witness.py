"""Describes a lab host as facts, such as `file /etc/hosts` or `port 80 for a stranger`. It shares no code with imagegen.

Run as a program on the host, it prints what can be seen there. `describe` adds what can only be seen from outside.
"""

import concurrent.futures
import contextlib
import functools
import glob
import grp
import hashlib
import json
import os
import pathlib
import pwd
import re
import socket
import stat
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

Facts = dict[str, Any]

# What a system may lose at any time, what makes it this machine, and what other facts describe: packages, images and accounts.
UNSEEN = {"/usr/share", *glob.glob("/usr/lib/python3*"), "/usr/lib/x86_64-linux-gnu",
          "/dev", "/proc", "/run", "/sys", "/tmp", "/var/tmp", "/var/log", "/var/cache", "/var/backups", "/var/lib/systemd",
          "/var/lib/apt", "/var/lib/dpkg", "/var/lib/sudo", "/var/lib/containers", "/var/lib/cni", "/etc/ld.so.cache", "/etc/.pwd.lock", "/etc/machine-id",
          "/var/lib/dbus/machine-id", "/etc/ssh/ssh_host_ed25519_key", "/etc/ssh/ssh_host_ed25519_key.pub",
          *(f"/etc/{name}{copy}" for name in ("passwd", "shadow", "group", "gshadow", "subuid", "subgid") for copy in ("", "-"))}
# It comes with Podman 5, and ends by itself 30 s after each start.
FLEETING = "netavark-dhcp-proxy.service"
# The addresses that the tests have in the lab's network.
CALLERS = {"stranger": "169.254.0.1", "neighbour": "10.77.0.1"}


def output(*words: str) -> str:
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout


@functools.cache
def owner(user: int, group: int) -> str:
    """A dynamic user has another number after each boot."""
    users, groups = {entry.pw_uid: entry.pw_name for entry in pwd.getpwall()}, {entry.gr_gid: entry.gr_name for entry in grp.getgrall()}
    return f"{users.get(user, 'dynamic')}:{groups.get(group, 'dynamic')}"


def files(directory: str) -> Iterator[tuple[str, Any]]:
    """A link is described by its target, and by what a program finds that opens it. The fifth law looks after the records."""
    for entry in os.scandir(directory):
        if (path := entry.path) in UNSEEN or entry.name.startswith("record-"):
            continue
        if entry.is_symlink():
            yield f"link {path}", os.readlink(path)
            if not os.path.exists(path) or os.path.realpath(path).startswith(tuple(f"{top}/" for top in UNSEEN)):
                continue
        status = os.stat(path)
        yield f"rights {path}", f"{stat.filemode(status.st_mode)} {owner(status.st_uid, status.st_gid)}"
        if entry.is_dir(follow_symlinks=path.startswith("/opt/")):
            yield from files(path)
        elif stat.S_ISREG(status.st_mode) and os.path.realpath(path) not in UNSEEN:
            if path.startswith("/usr/") and not path.startswith("/usr/local/"):
                yield f"file {path}", f"{status.st_size} bytes"
            else:
                content = pathlib.Path(path).read_bytes()
                yield f"file {path}", content.decode(errors="replace") if len(content) < 4096 else hashlib.sha256(content).hexdigest()


def await_countdown() -> None:
    """It looks once a second whether its release is confirmed or gone, so it may outlive `deploy`. One that stays is described."""
    for _ in range(50):
        if output("systemctl", "show", "--value", "--property=ActiveState", "imagegen-unconfirmed.service") == "inactive\n":
            return
        time.sleep(0.1)


def units() -> Iterator[tuple[str, Any]]:
    """A command of systemd-run that has ended well is not a unit that runs."""
    await_countdown()
    shown = output("systemctl", "show", "--property=Id,ActiveState,SubState,Transient,InvocationID", "*.service", "*.timer", "*.socket")
    for block in shown.strip().split("\n\n"):
        unit = dict(line.split("=", 1) for line in block.splitlines())
        if (unit["Id"], unit["ActiveState"]) == (FLEETING, "active"):
            continue
        if unit["ActiveState"] != "inactive" and (unit["Transient"], unit["SubState"]) != ("yes", "exited"):
            yield f"unit {unit['Id']}", unit["ActiveState"]
            yield f"run {unit['Id']}", unit["InvocationID"]


def packages() -> Iterator[tuple[str, Any]]:
    automatic = output("apt-mark", "showauto").split()
    for line in output("dpkg-query", "--show", "--showformat=${Package} ${db:Status-Want} ${db:Status-Status}\n").splitlines():
        name, wish, state = line.split()
        yield f"package {name}", f"{state}, {'automatic' if name in automatic else 'manual'}{', held' * (wish == 'hold')}"
    for path in glob.glob("/var/lib/dpkg/info/*.list"):
        listed = re.sub(r"(?m)^/(?=s?bin/|lib/)", "/usr/", pathlib.Path(path).read_text())
        yield f"contents {pathlib.Path(path).stem.split(':')[0]}", listed.splitlines()


def images() -> Iterator[tuple[str, Any]]:
    if os.path.exists("/usr/bin/podman"):
        yield from ((f"image {name}", True) for name in output("podman", "images", "--all", "--quiet").split())
        yield from ((f"container {name}", True) for name in output("podman", "ps", "--all", "--format={{.Names}}").split())


def settings() -> Iterator[tuple[str, Any]]:
    """Only those of its network are a lab host's own."""
    for path in glob.glob("/proc/sys/net/core/*") + glob.glob("/proc/sys/net/ipv4/*"):
        if os.path.isfile(path) and not path.endswith("_key"):
            yield "sysctl " + path.removeprefix("/proc/sys/").replace("/", "."), pathlib.Path(path).read_text().strip()
    for table in output("nft", "list", "tables").splitlines():
        yield table, output("nft", "--stateless", "list", *table.split())


def people() -> Iterator[tuple[str, Any]]:
    passwords = dict(line.split(":")[:2] for line in pathlib.Path("/etc/shadow").read_text().splitlines())
    for entry in pwd.getpwall():
        groups = sorted(group.gr_name for group in grp.getgrall() if entry.pw_name in group.gr_mem or group.gr_gid == entry.pw_gid)
        yield f"account {entry.pw_name}", [entry.pw_dir, entry.pw_shell, passwords.get(entry.pw_name), groups]


def answers() -> Iterator[tuple[str, Any]]:
    """Each daemon gets the same request; sshd answers with its version, and memcached with nothing."""
    for port in {int(line.split()[3].rsplit(":", 1)[1]) for line in output("ss", "-Hltn").splitlines()}:
        try:
            with socket.create_connection(("127.0.0.1", port), 30) as link, link.makefile("rb") as stream:
                link.sendall(b"GET / HTTP/1.0\r\n\r\n")
                first = stream.readline()
                answer = ((first + stream.read()).partition(b"\r\n\r\n")[2] if first.startswith(b"HTTP") else first).decode().strip()
        except OSError as error:
            answer = repr(error)
        yield f"answer {port}", json.loads(answer) if answer.startswith("{") else answer


def names(wanted: list[str]) -> Iterator[tuple[str, Any]]:
    with contextlib.suppress(socket.gaierror):
        yield "full name", socket.getaddrinfo(socket.gethostname(), None, socket.AF_INET, flags=socket.AI_CANONNAME)[0][3]
    for name in wanted:
        with contextlib.suppress(socket.gaierror):
            yield f"name {name}", socket.gethostbyname(name)


def connects(address: str, port: int, caller: str) -> bool:
    """The kernel answers, so a busy machine does not make an open port look closed."""
    try:
        socket.create_connection((address, port), 0.4, (caller, 0)).close()
    except OSError:
        return False
    return True


def logs_in(address: str, user: str, key: pathlib.Path) -> str | None:
    options = ["BatchMode=yes", "IdentitiesOnly=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null"]
    words = ["ssh", "-F", "none", "-b", CALLERS["neighbour"], "-i", str(key), *(f"-o{option}" for option in options), f"{user}@{address}"]
    result = subprocess.run([*words, "sudo -n id -un || id -un"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    return f"as {result.stdout.strip()}" if result.returncode == 0 else None


def describe(console: Callable[..., str], address: str, hosts: list[str], ports: list[int], keys: dict[str, pathlib.Path]) -> Facts:
    """`console` runs a command on the host. `hosts`, `ports` and the users' `keys` are tried, besides what listens."""
    facts: Facts = json.loads(console(f"python3 -IB - {' '.join(hosts)}", text=pathlib.Path(__file__).read_text()))
    listening = [int(name.split()[1]) for name in facts if name.startswith("answer ")]
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        tries: dict[str, Any] = {f"port {port} for a {who}": pool.submit(connects, address, port, caller)
                                 for port in {*ports, *listening} for who, caller in CALLERS.items()}
        tries |= {f"login {user}": pool.submit(logs_in, address, user, key) for user, key in keys.items()}
    return facts | {name: result for name, attempt in tries.items() if (result := attempt.result())}


if __name__ == "__main__":
    print(json.dumps(dict([*units(), *answers(), *files("/"), *packages(), *images(), *settings(), *people(), *names(sys.argv[1:])])))
