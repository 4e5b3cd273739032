"""Looks for a fleet's secrets where they must not be."""

import collections
import contextlib
import os
import threading


class LeakWatch:
    """Reads the command lines of the operator and of all hosts until `places` is asked. It polls, so it may miss a
    process that lives for less than 50 ms."""

    def __init__(self, lab):
        self.lab, self.lines, self.stopped = lab, set(), threading.Event()
        self.thread = threading.Thread(target=self.watch, daemon=True)
        self.thread.start()

    def watch(self):
        looks = collections.Counter()
        while not self.stopped.wait(0.05):
            for process in filter(str.isdigit, os.listdir("/proc")):
                looks[process] += 1
                # A new process is about to execute another program; an old one seldom does.
                if looks[process] < 10 or looks[process] % 20 == 0:
                    with contextlib.suppress(OSError), open(f"/proc/{process}/cmdline", "rb") as line:
                        self.lines.add(line.read())

    def secrets(self):
        """Of each private file, the line that has the secret; of a raw key, its longest."""
        files = [path for path in self.lab.project.glob("secrets/*/*/*") if path.suffix not in (".crt", ".pub")]
        return [os.fsdecode(max((line for line in path.read_bytes().splitlines() if b"-----" not in line), key=len)) for path in files]

    def places(self):
        self.stopped.set()
        self.thread.join()
        secrets = self.secrets()
        texts = [("command line", line) for line in self.lines]
        texts += [("output", path.read_bytes()) for path in self.lab.directory.glob("said-*")]
        texts += [(str(path), path.read_bytes()) for path in self.lab.project.glob("out/**/*")
                  if path.is_file() and path.stat().st_mode & 0o044 and path.stat().st_size < 1 << 20]
        for node in self.lab.nodes:
            texts.append((f"journal of {node}", self.lab.on(node, "journalctl --output=cat").encode()))
            readable = "find /etc/imagegen /var/lib/imagegen /opt /run /tmp /root -type f -perm -004 -size -1024k -exec cat {} +"
            texts.append((f"file on {node}", self.lab.on(node, readable, check=False).encode()))
        return sorted({place for place, text in texts if any(os.fsencode(secret) in text for secret in secrets)})
