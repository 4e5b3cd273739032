"""A QEMU guest with Debian's kernel and this machine's systemd-networkd, whose network cards are cabled in pairs."""

import contextlib
import os
import re
import shutil
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path

MODULES = ["virtio_pci", "virtio_net", "bonding", "8021q", "bridge"]
NETWORKD = "/usr/lib/systemd/systemd-networkd"
# By its path: busybox's shell prefers its own ip, which knows no bonds.
IP = "/bin/ip"
PROGRAMS = [NETWORKD, f"{NETWORKD}-wait-online", "dnsmasq", IP]
# Cable N connects ethN, a card of the node, with eth(N + CABLES), a port of the switch.
CABLES = 4
CARDS = [f"52:54:00:99:00:0{number}" for number in range(2 * CABLES)]
MINUTES = 60


def output(*words: str) -> str:
    return subprocess.run(words, check=False, capture_output=True, text=True).stdout


def kernel() -> str | None:
    return max((path.name for path in Path("/lib/modules").glob("*") if Path(f"/boot/vmlinuz-{path.name}").exists()), default=None)


def missing() -> list[str]:
    names = [name for name in [*PROGRAMS, "busybox", "qemu-system-x86_64", "modprobe", "cpio"] if not shutil.which(name)]
    return names if kernel() else [*names, "a kernel in /boot"]


def make_root(root: Path, texts: dict[str, str]) -> None:
    for directory in ["bin", "dev", "proc", "run", "sys", "tmp", "var/lib/misc"]:
        (root / directory).mkdir(parents=True)
    (root / "var/run").symlink_to("/run")
    shutil.copy(str(shutil.which("busybox")), root / "bin/busybox")
    for applet in set(output("busybox", "--list").split()) - {"busybox", "ip"}:
        (root / "bin" / applet).symlink_to("busybox")
    shown = output("modprobe", "-S", str(kernel()), "--show-depends", "--all", *MODULES)
    modules = list(dict.fromkeys(re.findall(r"^insmod (\S+)", shown, re.MULTILINE)))
    programs = [str(shutil.which(program)) for program in PROGRAMS]
    for file in {*modules, *programs, *re.findall(r"(/\S+) \(", output("ldd", *programs))}:
        (root / file[1:]).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, root / file[1:])
    texts = texts | {
        "modules": "\n".join(modules) + "\n",
        "etc/passwd": "root:x:0:0::/:/bin/sh\nsystemd-network:x:998:998::/:/bin/false\n",
        "etc/group": "root:x:0:\nsystemd-network:x:998:\n",
        "etc/machine-id": "0123456789abcdef0123456789abcdef\n",
        "etc/dnsmasq.conf": "",
        "init": Path(__file__).with_name("init").read_text(),
    }
    for path, text in texts.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    (root / "init").chmod(0o755)


class CommandError(Exception):
    """A command in the guest failed."""


class Guest:
    def __init__(self, process: subprocess.Popen[str], monitor: Path) -> None:
        assert process.stdin
        assert process.stdout
        self.input, self.output, self.monitor = process.stdin, process.stdout, monitor
        self.answer("booting")

    def answer(self, command: str) -> str:
        text = ""
        for line in self.output:
            if line == "exit status 0\n":
                return text
            if line.startswith("exit status "):
                raise CommandError(f"{command}: {text.strip()}")
            text += line
        raise EOFError(f"the guest ended during {command}: {text}")

    def run(self, command: str) -> str:
        print(command, file=self.input, flush=True)
        return self.answer(command)

    def soon(self, command: str) -> str:
        """Runs a command until it succeeds: leases, announcements and link aggregation take their time."""
        for _ in range(30):
            with contextlib.suppress(CommandError):
                return self.run(command)
            time.sleep(0.5)
        return self.run(command)

    def plug(self, cable: int, state: str) -> None:
        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.connect(str(self.monitor))
            monitor.sendall(f"set_link card{cable} {state}\nset_link card{cable + CABLES} {state}\n".encode())
            said = b""
            while said.count(b"(qemu)") < 3 and (more := monitor.recv(4096)):
                said += more


@contextlib.contextmanager
def started(work: Path, texts: dict[str, str]) -> Iterator[Guest]:
    """A running guest that has these files."""
    make_root(work / "root", texts)
    subprocess.run(["sh", "-c", "find . | cpio -o -H newc --quiet -R 0:0 >../initrd"], cwd=work / "root", check=True)
    words = ["qemu-system-x86_64", "-accel", os.environ.get("VM_ACCEL", "tcg"), "-M", "q35", "-m", "512", "-display", "none", "-no-reboot", "-nic", "none"]
    words += ["-serial", "stdio", "-monitor", f"unix:{work}/monitor,server,nowait"]
    words += ["-kernel", f"/boot/vmlinuz-{kernel()}", "-initrd", f"{work}/initrd"]
    words += ["-append", "console=ttyS0 loglevel=1 panic=1 no_timer_check"]
    for number, card in enumerate(CARDS):
        words += ["-netdev", f"hubport,id=port{number},hubid={number % CABLES}"]
        # LACP ignores a card whose speed is unknown.
        words += ["-device", f"virtio-net-pci,netdev=port{number},mac={card},id=card{number},romfile=,speed=1000,duplex=full"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, errors="replace") as process:
        limit = threading.Timer(60 * MINUTES, process.kill)
        limit.start()
        try:
            yield Guest(process, work / "monitor")
        finally:
            limit.cancel()
            process.kill()
