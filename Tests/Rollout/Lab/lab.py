"""Hosts of `imagegen lab`, and an operator with a project directory. scripts/test sets $IMAGEGEN."""

import atexit
import ctypes
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest

from hosts import BARE, DEBIAN, NETWORK, Hosts, retarget

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
NODES = {"node01": "10.77.0.11", "node02": "10.77.0.12", "node03": "10.77.0.13"}


def eventually(question, seconds=120):
    """The first true answer."""
    end = time.monotonic() + seconds
    while not (answer := question()):
        if time.monotonic() > end:
            raise AssertionError(f"not true after {seconds} s")
        time.sleep(0.2)
    return answer


def offered_command(said, word):
    """The first command with this word that a message offers, other than a pointer to `explain`."""
    lines = [line for line in re.findall(r"`(imagegen (?!explain)[^`]*)`", said) if word in line]
    assert lines, f"no command with '{word}' in\n{said}"
    return lines[0]


def guide_section(title):
    """The text below this heading of the guide to renames, moves and repairs."""
    return (ROOT / "docs/operating/changes.md").read_text().split(f"## {title}\n")[1].split("\n## ")[0]


def figure(name, value):
    print(f"\nfigure: {name} {value}", flush=True)


# The status of an offered command: 1 if it lacks `--yes` and so only shows its changes, and otherwise 0.
AS_CONFIRMED = -1000


class Command:
    """A shell command of the operator, started in the background."""

    def __init__(self, lab, line):
        self.line = line
        descriptor, name = tempfile.mkstemp(dir=lab.directory, prefix="said-")
        self.log = pathlib.Path(name)
        self.process = subprocess.Popen(["bash", "-ec", line], cwd=lab.project, env=lab.environment, stdout=descriptor,
                                        stderr=descriptor, stdin=subprocess.DEVNULL, start_new_session=True)
        os.close(descriptor)

    def until(self, text):
        eventually(lambda: self.process.poll() is not None or text in self.log.read_text(), 300)
        assert text in self.log.read_text(), f"{self.line}: no '{text}' in\n{self.log.read_text()}"
        return self

    def signal(self, number):
        os.killpg(self.process.pid, number)
        return self

    def kill(self):
        self.signal(signal.SIGKILL).process.wait()

    def end(self, status=0):
        """What it said. Status None: any."""
        try:
            self.process.wait(600)
        except subprocess.TimeoutExpired:
            self.kill()
        said = self.log.read_text()
        if os.environ.get("VERBOSE"):
            print(f"\n$ {self.line}\n{said}", file=sys.stderr)
        if status == AS_CONFIRMED:
            status = int("nothing was changed" in said and "--dry-run" not in self.line)
        assert status in (None, self.process.returncode), f"{self.line}: status {self.process.returncode}\n{said}"
        return said


class Lab:
    """Moves this process into the hosts' network, which nothing else can reach."""

    # A pattern in a service, and what a release makes of it.
    restarting = r"\ndescription: .*", "\ndescription: release {}"

    def __init__(self, example, nodes, cleanup, fleet=None, packages=BARE, offered=(), network=NETWORK, debian=DEBIAN):
        self.fleet, self.nodes, self.sequence = fleet or example.name, dict(nodes), 1
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="rollout.", dir="/tmp"))
        cleanup(subprocess.run, ["rm", "-rf", "--one-file-system", self.directory])
        self.project = self.directory / "project"
        self.profiles = self.project / "profiles" / self.fleet
        shutil.copytree(example, self.profiles)
        retarget(self.profiles, debian)
        (self.directory / "bin").mkdir()
        self.environment = os.environ | {
            "LAB": str(self.directory), "SSH_AUTH_SOCK": f"{self.directory}/agent", "XDG_RUNTIME_DIR": str(self.directory),
            "PATH": f"{self.directory}/bin:{os.environ['PATH']}"}
        # The hosts have this machine's clock, which may not be synchronised.
        self.program("imagegen", 'case $* in *ND035*) ;; deploy* | restart* | upgrade* | rollback*--last* | "secrets restore"*)\n'
                     'set -- "$@" --skip ND035 ;; esac\nexec "$IMAGEGEN" "$@"')
        self.commands = []
        if (self.profiles / "fetch-program").exists():
            self.run(f"{self.profiles}/fetch-program")
        self.hosts = Hosts(self.directory / "hosts", packages, offered, network, debian)
        cleanup(self.hosts, "down")
        cleanup(self.end_commands)
        process = self.hosts.add(nodes)
        cleanup(self.enter, os.open("/proc/self/ns/net", os.O_RDONLY))
        self.enter(os.open(f"/proc/{process}/ns/net", os.O_RDONLY))
        # The lab has routes only to the addresses that its hosts start with, and tests use others too.
        self.run(f"ip address add {network.replace('.0/', '.1/')} dev br0")
        # ssh takes the key from an agent, so nothing of this account's own is touched.
        cleanup(Command(self, 'exec ssh-agent -D -a "$SSH_AUTH_SOCK"').until("Agent pid").kill)
        self.run(f'cp {self.hosts.key} "$LAB/operator"; cp {self.hosts.key}.pub "$LAB/operator.pub"; ssh-add -q "$LAB/operator"')

    @staticmethod
    def enter(network):
        assert ctypes.CDLL(None).setns(network, 0) == 0
        os.close(network)

    # The hosts

    def add(self, node, address):
        self.nodes[node] = address
        self.hosts.add({node: address})

    def on(self, node, script, **how):
        """Runs a script as at the node's console."""
        return self.hosts("exec", "--on", node, "--", "bash", "-c", script, **how)

    def power_cycle(self, *nodes):
        self.hosts("off", *nodes)
        self.hosts("on", *nodes)

    def fingerprint(self, node):
        return self.on(node, "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub").split()[1]

    def state(self, node):
        return json.loads(self.on(node, "imagegen-install status --json"))

    def versions(self):
        return [self.state(node).get("version") for node in self.nodes]

    # The operator

    def program(self, name, script):
        path = self.directory / "bin" / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)
        return path

    def start(self, line):
        self.commands.append(Command(self, line))
        return self.commands[-1]

    def end_commands(self):
        for command in self.commands:
            if command.process.poll() is None:
                command.kill()

    def run(self, line, status=0):
        return self.start(line).end(status)

    def deploy(self, options="", status=0):
        return self.run(f"imagegen deploy {self.fleet} --yes {options}", status)

    def roll_back(self, options="", status=0):
        """Takes the last rollout back."""
        return self.run(f"imagegen rollback {self.fleet} --last --yes {options}", status)

    def follow(self, said, word="imagegen"):
        """Runs the first command with this word that a message offers."""
        return self.run(offered_command(said, word), AS_CONFIRMED)

    def edit(self, file, old, new):
        path = self.profiles / file
        text, count = re.subn(old, lambda _: new, path.read_text(), count=1)
        assert count == 1, f"{file} has no {old}"
        path.write_text(text)

    def next_version(self):
        self.sequence += 1
        self.edit("fleet.yaml", r"version: [\d.]+, sequence: \d+", f"version: 0.{self.sequence}.0, sequence: {self.sequence}")
        return f"0.{self.sequence}.0"

    def release(self, service=None):
        """The version of a new release, which restarts the service."""
        version = self.next_version()
        self.edit(f"services/{service or self.fleet}.yaml", self.restarting[0], self.restarting[1].format(self.sequence))
        return version

    def pin(self, *nodes):
        """Compares the keys that the plan prints with the consoles, and runs the command that it prints."""
        self.run(f"imagegen secrets {self.fleet}")
        said = self.run(f"imagegen deploy {self.fleet}", 1)
        command = re.search(r"^imagegen deploy .*(\n  --pin .*)+", said, re.MULTILINE)
        for node in nodes or self.nodes:
            assert command and f"--pin {node}={self.fingerprint(node)}" in command[0], said
        return self.run(command[0], AS_CONFIRMED)

    def wait_until_well(self):
        """Until `status` finds every node ready, with the files of its release."""
        self.run(f"for _ in $(seq 40); do imagegen status {self.fleet} &>/dev/null && exit; sleep 2; done\n"
                 f"imagegen status {self.fleet}")

    def play_runbook(self):
        """Runs every command of the runbook, in its order."""
        text = (self.project / f"out/{self.fleet}/RUNBOOK.md").read_text()
        lines = [line for block in re.findall(r"```sh\n(.*?)```", text, re.DOTALL) for line in block.splitlines()]
        assert len(lines) > 15, text
        for line in lines:
            self.run(line)


class LabCase(unittest.TestCase):
    """The tests of a class share their hosts."""

    example, nodes = "profiles/examples/clusters/etcd", NODES
    fleet = None  # Default: the name of the example's directory.
    debian, packages, network = DEBIAN, BARE, NETWORK
    offered = ()  # Packages that the hosts' apt can install.
    # Whether etcd's election decides the order. Without it node02 changes first and node01 last, and the profile also
    # suits NixOS and earlier versions.
    elects = False

    @classmethod
    def setUpClass(cls):
        # unittest skips its cleanups when it is interrupted, and the hosts would keep running.
        atexit.register(cls.doClassCleanups)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        cls.lab = Lab(ROOT / cls.example, cls.nodes, cls.addClassCleanup, cls.fleet, cls.packages, cls.offered, network=cls.network,
                      debian=cls.debian)
        if cls.example == LabCase.example and not cls.elects:
            for key in ("leader", "step-down"):
                cls.lab.edit("services/etcd.yaml", rf"\n  {key}:(\n    .*)+", "")
