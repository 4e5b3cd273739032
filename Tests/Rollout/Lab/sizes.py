"""What a small change costs a host that has many services, a large program or a tree of many files. All by counts."""

import hashlib
import os
import pathlib
import re

from lab import LabCase, figure
from transfers import COUNTERS

PROGRAM = 60_000_000
FILES = 30_000
PROCESSES = 200
SERVICE = """service: {name}
program: {{main: {{payload: payloads/large, sha256: {digest}}}}}
command: [{{program: main}}, {{file: config}}]
files: {{config: {{text: "release 0"}}}}
"""
IDLE = """service: {name}
program: {{sleep: {{path: /bin/sleep}}}}
command: [{{program: sleep}}, infinity]
sandbox: {{preset: application}}
"""
APP = """service: app
program: {{main: {{payload: payloads/app, executable: bin/start, sha256: {digest}}}}}
command: [{{program: main}}]
health: {{steady: 0s}}
"""
DIGEST = "find -L . -type f -printf '%P\\0' | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum"
COUNTING = """printf '#!/bin/sh\\necho "$*" >>/run/calls\\nexec /usr/bin/systemctl "$@"\\n' >/usr/local/sbin/systemctl
chmod 755 /usr/local/sbin/systemctl; : >/run/calls"""
# As if the host's units had been running for a while.
AGEING = "touch --no-dereference --date=-1hour /run/systemd/units/*"
# A process counts what its children have read and written once they have ended.
TRAFFIC = """cat /proc/1/io "/proc/$(cat /run/sshd.pid)/io" | awk '/^[rw]char/ { sum[$1] += $2 } END { printf "%.0f %.0f", sum["rchar:"], sum["wchar:"] }'"""


def watched(calls: list[str]) -> list[str]:
    """The units that were asked for all that tells of their trouble."""
    return [word for call in calls if "ReloadResult" in call and "WantedBy" in call for word in call.split()]


class SizeCase(LabCase):
    example, nodes = "Tests/Rollout/Lab/shop", {"web1": "10.77.0.11"}

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.lab.run("cd profiles/shop; rm nodes/web[234].yaml services/*; sed -i /firewall/d fleet.yaml")

    def release(self, *services: str, options: str = "", status: int = 0) -> str:
        self.lab.edit("fleet.yaml", r"services: \[.*\]", f"services: [{', '.join(services)}]")
        self.lab.next_version()
        if not (self.lab.profiles / "secret-store.id").exists():
            self.lab.pin()
        return self.lab.deploy(options, status)


class Services(SizeCase):
    def with_services(self, count: int) -> list[str]:
        names = [f"idle{number}" for number in range(1, count)]
        for name in names:
            (self.lab.profiles / f"services/{name}.yaml").write_text(IDLE.format(name=name))
        self.release("large", *names)
        return ["large", *names]

    def change_one_line(self, services: list[str]) -> None:
        """A busy host starts a service more slowly, and is asked more often. So these counts have five tries."""
        for _ in range(5):
            self.lab.on("web1", AGEING)
            calls, processes = self.calls_for_one_line(services)
            if len(calls) <= 15 and processes <= PROCESSES:
                break
        figure(f"processes-{len(services)}-services", processes)
        self.assertLessEqual(processes, PROCESSES)
        self.assertNotIn("idle1.service", watched(calls))
        figure(f"systemctl-calls-{len(services)}-services", len(calls))
        self.assertLessEqual(len(calls), 15, "\n".join(call[:150] for call in calls))

    def calls_for_one_line(self, services: list[str]) -> tuple[list[str], int]:
        number = str(self.lab.sequence)
        self.lab.edit("services/large.yaml", r"release \d+", f"release {number}")
        self.lab.on("web1", COUNTING)
        before = self.lab.on("web1", TRAFFIC).split()
        first = int(self.lab.on("web1", "echo $$"))
        self.release(*services)
        processes = int(self.lab.on("web1", "echo $$")) - first
        read, written = (int(now) - int(then) for now, then in zip(self.lab.on("web1", TRAFFIC).split(), before, strict=True))
        calls = self.lab.on("web1", "rm /usr/local/sbin/systemctl; cat /run/calls").splitlines()
        figure(f"program-reads-{len(services)}-services", round(read / PROGRAM, 1))
        self.assertNotIn("daemon-reload", calls)
        self.assertTrue(PROGRAM < read <= 5 * PROGRAM and written < PROGRAM / 10, (read, written))
        self.assertEqual(self.lab.on("web1", "systemctl show -P NeedDaemonReload large; cat /run/large/seen").split(),
                         ["no", "release", number])
        return calls, processes

    def processes_of_status(self) -> int:
        """The least of three, as the host starts some of its own."""
        counts = []
        for _ in range(3):
            before = int(self.lab.on("web1", "echo $$"))
            self.lab.run("imagegen status shop")
            counts.append(int(self.lab.on("web1", "echo $$")) - before)
        return min(counts)

    def test_the_work_of_a_host_does_not_grow_with_its_services_or_programs(self) -> None:
        program = b'#!/bin/sh\ncp "$1" /run/large/seen\nexec sleep infinity\n' + os.urandom(PROGRAM)
        (self.lab.profiles / "payloads/large").write_bytes(program)
        (self.lab.profiles / "services/large.yaml").write_text(
            SERVICE.format(name="large", digest=hashlib.sha256(program).hexdigest()) + "unit: {Service: {RuntimeDirectory: large}}\n")
        self.change_one_line(self.with_services(1))
        self.with_services(10)
        few = self.processes_of_status()
        self.change_one_line(fifty := self.with_services(50))
        self.lab.on("web1", "rm /run/systemd/units/*")
        self.assertIn("idle1.service", watched(self.calls_for_one_line(fifty)[0]))
        self.with_services(200)
        figure("status-processes", few)
        self.assertLessEqual(self.processes_of_status(), few)


class Trees(SizeCase):
    def write(self, greeting: str) -> pathlib.Path:
        app = self.lab.profiles / "payloads/app"
        (app / "lib/tool").mkdir(parents=True, exist_ok=True)
        (app / "lib/tool/greeting").write_text(greeting)
        digest = self.lab.run(f"cd profiles/shop/payloads/app; {DIGEST}").split()[-2]
        (self.lab.profiles / "services/app.yaml").write_text(APP.format(digest=digest))
        return app

    def greeting(self) -> str:
        """As the running service has found it, and as its path has it."""
        seen, there = self.lab.on("web1", "sed -zn 's/^SEEN=//p' /proc/$(systemctl show -P MainPID app)/environ | tr '\\0' ' '; "
                                          "cat /opt/app/lib/tool/greeting").split()
        self.assertEqual(seen, there)
        return seen

    def test_a_directory_grows_into_a_tree_and_a_change_of_one_file_takes_under_200_kb(self) -> None:
        app = self.lab.profiles / "payloads/app"
        script = '#!/bin/sh\nSEEN=$(cat "$(dirname "$(readlink -f "$0")")/../{}/greeting") && export SEEN && exec sleep infinity\n'
        (app / "bin").mkdir(parents=True)
        (app / "bin/start").write_text(script.format("lib/tool"))
        self.write("few")
        self.release("app")

        # As node_modules/.bin has it: the script finds its files through the link.
        (app / "bin/start").unlink()
        (app / "lib/tool/start").write_text(script.format("tool"))
        (app / "bin/start").symlink_to("../lib/tool/start")
        for number in range(FILES):
            # Half of them in one directory.
            path = app / f"lib/{'flat' if number % 2 else number % 997}/file{number}.js"
            path.parent.mkdir(exist_ok=True)
            path.write_text(f"module.exports = {number}\n" * 20)
        self.write("many")
        self.release("app")
        self.assertEqual(self.greeting(), "many")

        (app / "lib/flat/file1.js").rename(app / "lib/flat/file1.cjs")
        self.write("changed")
        self.lab.on("web1", "nft -f -", text=COUNTERS)
        self.release("app")
        sent = int(re.findall(r"bytes (\d+)", self.lab.on("web1", "nft list table inet arrivals"))[0])
        figure("tree-update-bytes", sent)
        self.assertLess(sent, 200_000)
        self.assertEqual(self.greeting(), "changed")

        self.lab.on("web1", "echo edited >/opt/app/lib/tool/greeting")
        self.assertIn("lib/tool/greeting", self.lab.run("imagegen status shop", 1))
        self.lab.follow(self.release("app", status=1))
        self.assertEqual(self.greeting(), "changed")

        self.lab.run("imagegen rollback shop 0.2.0 --yes")
        self.assertEqual(self.greeting(), "few")
        self.lab.on("web1", "imagegen-install attest && test ! -L /opt/app")
