#!/usr/bin/env python3
"""Asks systemd-networkd and udev which lines of .network, .netdev and .link files they drop. Needs root.

They run in namespaces of their own and without capabilities, so they see one loopback interface and can change nothing.
"""
import re
import shlex
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from value_samples import REMARK

DIRECTORY = "/run/systemd/network"
LAST = "zzzz-last"
# A read-only /sys makes networkd do without udev.
ENTER = f"""set -e
for directory in /usr/lib/systemd/network /etc/systemd/network; do
  [ ! -d $directory ] || mount -t tmpfs none $directory
done
mount -t sysfs -o ro none /sys
mount -t tmpfs none /run
mkdir -p {DIRECTORY} /run/systemd/netif
chown 65534 /run/systemd/netif
mount --bind . {DIRECTORY}
SYSTEMD_LOG_TARGET=console SYSTEMD_LOG_LEVEL=$1 exec setpriv --reuid 65534 --regid 65534 --clear-groups """
PLACE = re.compile(DIRECTORY + r"/([\w.@/-]+?\.(?:network|netdev|link|conf))(?![\w./])(?::(\d+))?")
# Of a key that they no longer read, they say one of these whatever its value is.
GONE = re.compile("deprecated|has been removed", re.IGNORECASE)


@dataclass
class Programs:
    networkd: list[str]
    udevadm: list[str]

    def messages(self, files: dict[str, str], level: str = "notice") -> list[str]:
        links = {name: text for name, text in files.items() if ".link" in name}
        others = {name: text for name, text in files.items() if name not in links}
        udev = [*self.udevadm, "test-builtin", "net_setup_link", "/sys/class/net/lo"]
        return [line for line in log(udev, links, "link", level) + log(self.networkd, others, "network", level)
                if not line.startswith("Parsed")]

    def complaints(self, files: dict[str, str]) -> dict[str, dict[int, str]]:
        """By file and line what the program drops; line 0 is the file as a whole."""
        said: dict[str, dict[int, str]] = {name: {} for name in files}
        for line in self.messages(files):
            if (place := PLACE.search(line)) and place[1] in said and not REMARK.search(line):
                said[place[1]].setdefault(int(place[2] or 0), line)
        return said

    def ignored(self, files: dict[str, str]) -> dict[str, bool]:
        """For files with one line of nonsense: whether the program calls its key outdated, and does not read the value."""
        said: dict[str, list[str]] = {name: [] for name in files}
        for line in self.messages(files, "info"):
            if (place := PLACE.search(line)) and place[1] in said and place[2]:
                said[place[1]].append(line)
        return {name: bool(lines) and all(GONE.search(line) and "nonsense" not in line for line in lines)
                for name, lines in said.items()}


INSTALLED = Programs(["/usr/lib/systemd/systemd-networkd"], ["udevadm"])


def log(command: list[str], files: dict[str, str], suffix: str, level: str) -> list[str]:
    """What a program says while it reads files. It has read all when it complains of one that comes last."""
    if not files:
        return []
    with tempfile.TemporaryDirectory() as directory:
        Path(directory).chmod(0o755)
        # udev reads from the last name to the first.
        last = "0000-" + LAST if suffix == "link" else LAST
        for name, text in {**files, f"{last}.{suffix}": "[Match]\nLast=\n"}.items():
            Path(directory, name).parent.mkdir(exist_ok=True)
            Path(directory, name).write_text(text)
        namespaces = ["unshare", "--net", "--mount", "--pid", "--kill-child", "--propagation", "private"]
        # The shell stays root: a process that changes its user is no longer killed with its parent.
        script = f"({ENTER}{shlex.join(command)}); exit"
        with subprocess.Popen(
            [*namespaces, "sh", "-c", script, "sh", level], cwd=directory, text=True, errors="replace",
            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
        ) as program:
            assert program.stderr
            lines: list[str] = []
            for line in program.stderr:
                if f"{last}.{suffix}:2:" in line:
                    program.kill()
                    return lines
                lines.append(line.rstrip("\n"))
    raise RuntimeError(f"{command[0]} ended early: {lines[-5:]}")
