"""What docs/reference/units.md promises, under a real systemd. Each test is one event, for all rows of unit_table.py at once."""

import json
import pathlib
import re
import subprocess
import tempfile
import time

from hosts import RELEASES
from lab import NODES, ROOT, LabCase, eventually, figure
from unit_table import BASES, DAEMON, DELAY, DEPENDANTS, SERVICES, STEP, STEP_DELAY


def units(services):
    return {unit for service in services for unit in service.units}


ALL = units(SERVICES)
REQUIRING = units(service for service in DEPENDANTS if service.relation == "requires")
INDEPENDENT = units(DEPENDANTS) - REQUIRING
FAILING = {unit for base in BASES for unit in base.failing}


class Table(LabCase):
    example = "Tests/Rollout/Lab/fleets/table"
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        cls.prepare_hosts()
        figure("systemd", cls.on("systemctl --version").split()[1])
        (lab.profiles / "services").mkdir()
        for service in SERVICES:
            (lab.profiles / f"services/{service.name}.yaml").write_text(json.dumps(service.profile))
            if service.kind == "package":
                cls.on(f"cat >/usr/lib/systemd/system/{service.name}.service", text=service.package_unit)
        lab.edit("nodes/node01.yaml", r"\[\]", json.dumps([service.name for service in SERVICES]))
        lab.pin()
        lab.deploy()

    @classmethod
    def prepare_hosts(cls):
        for node in NODES:
            cls.lab.on(node, f"cat >{DAEMON}; chmod 755 {DAEMON}; mkdir /etc/table /srv/table; install -m 666 /dev/null /srv/table/log",
                       text=(cls.lab.profiles / "daemon.py").read_text())

    @classmethod
    def on(cls, script, **how):
        return cls.lab.on("node01", script, **how)

    def setUp(self):
        self.on("rm -f /etc/table/*; systemctl reset-failed")
        self.systemctl("start", ALL)
        self.on(": >/srv/table/log")

    def systemctl(self, words, names):
        return self.on(f"systemctl {words} {' '.join(sorted(names))}")

    def show(self, key, names):
        return dict(zip(sorted(names), self.systemctl(f"show --value -p {key}", names).split(), strict=True))

    def active(self):
        return ALL & set(re.findall(r"^(\S+)\.service", self.on("systemctl --plain --state=active --type=service"), re.MULTILINE))

    def settle(self, look, expected):
        """Waits for a set of units, so that a failure names the rows."""
        for _ in range(60):
            if look() == expected:
                return
            time.sleep(1)
        self.assertEqual(look(), expected)

    def log(self):
        return self.on("cat /srv/table/log").splitlines()

    def logged(self, event):
        return {line.split()[0] for line in self.log() if line.endswith(event)}

    def plant(self, fault, names):
        """Also lets the step run again."""
        self.on("rm -f /var/lib/first-boot-automation/.step-*; cd /etc/table; touch " + " ".join(f"{name}.{fault}" for name in names))

    def repair(self):
        self.on("rm /etc/table/*")
        self.settle(self.active, ALL)

    def assert_order(self, dependants, first, then):
        log = self.log()
        pairs = [(first.format(unit=unit, base=base), then.format(unit=unit, base=base))
                 for service in dependants for unit in service.units for base in service.base.units]
        self.assertEqual([pair for pair in pairs if not (set(pair) <= set(log) and log.index(pair[0]) < log.index(pair[1]))], [])

    def assert_delays_hold(self, began):
        """A busy machine only makes restarts fewer."""
        for service in SERVICES:
            if service.kind == "socket" and not service.base:
                eventually(lambda port=service.port: self.on(f": >/dev/tcp/127.0.0.1/{port} && echo waits", check=False))
        time.sleep(STEP_DELAY)
        self.settle(lambda: {unit for unit, count in self.show("NRestarts", FAILING).items() if int(count)}, FAILING)
        counts, seconds = self.show("NRestarts", FAILING), time.monotonic() - began
        self.assertEqual({unit: count for unit, count in counts.items() if int(count) > seconds / (STEP_DELAY if unit == STEP else DELAY)}, {})

    def test_a_start_fails_at_the_boot_and_is_repaired(self):
        self.plant("fails", FAILING)
        began = time.monotonic()
        self.lab.power_cycle("node01")
        self.assert_delays_hold(began)
        self.settle(self.active, INDEPENDENT | {"step"})
        self.settle(lambda: self.show("ActiveState", ["multi-user.target"]), {"multi-user.target": "active"})
        self.repair()

    def test_a_start_fails_after_a_crash_and_is_repaired(self):
        self.plant("fails", FAILING)
        began = time.monotonic()
        self.systemctl("kill --signal=KILL --kill-whom=main", units(BASES))
        self.assert_delays_hold(began)
        self.settle(self.active, INDEPENDENT | {"step"})
        self.repair()
        self.assertEqual(self.logged("starts"), ALL - INDEPENDENT)

    def test_a_crash_restarts_only_what_requires_it(self):
        self.systemctl("kill --signal=KILL --kill-whom=main", units(BASES))
        self.settle(lambda: self.logged("runs"), ALL - INDEPENDENT)
        self.settle(self.active, ALL)
        self.assertEqual(self.logged("saved") - units(BASES), REQUIRING)

    def test_a_shutdown_and_a_slow_start_keep_the_order(self):
        self.plant("hangs", units(BASES))
        root = pathlib.Path(self.lab.hosts.root("node01"))
        self.on("systemctl --no-block poweroff", check=False)
        eventually(lambda: not root.exists())
        self.lab.power_cycle("node01")
        with self.subTest("shutdown"):
            self.assertEqual(self.logged("saved"), ALL)
            self.assert_order(DEPENDANTS, "{unit} saved", "{base} stops")
        self.settle(lambda: self.logged("starts"), units(BASES))
        time.sleep(DELAY)
        self.repair()
        self.assert_order(DEPENDANTS, "{base} runs", "{unit} starts")

    def test_a_stop_takes_along_what_requires_it_until_the_next_start(self):
        self.systemctl("stop", units(BASES))
        time.sleep(DELAY + 1)
        self.assertEqual(self.active(), INDEPENDENT)
        self.assertEqual(self.logged("saved"), ALL - INDEPENDENT)
        self.assert_order([service for service in DEPENDANTS if service.relation == "requires"], "{unit} saved", "{base} stops")
        self.systemctl("start", units(BASES))
        self.settle(self.active, ALL)

    def test_the_manual_keeps_a_service_stopped(self):
        page = (ROOT / "docs/reference/units.md").read_text().split("## Keep a service stopped")[1]
        hold, release = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)[:2]
        held = units(service for service in SERVICES if service.name.startswith("far-")) | {"socket", "step"}

        def follow(commands):
            self.on("set -e\n" + "\n".join(dict.fromkeys(line.replace("worker", unit) for line in commands.splitlines() for unit in held)))

        follow(hold)
        try:
            self.systemctl("kill --signal=KILL --kill-whom=main", ["program", "wants-socket", "wants-step"])
            self.on("; ".join(f": >/dev/tcp/127.0.0.1/{service.port}" for service in SERVICES if service.kind == "socket"))
            self.settle(lambda: self.logged("runs"), {"program", "requires-program", "wants-socket", "wants-step"})
            time.sleep(DELAY)
            self.assertEqual(ALL - self.active(), held | {"requires-socket", "requires-step"})
        finally:
            follow(release)
        self.settle(self.active, ALL)

    def test_a_cancelled_stop_is_repeated(self):
        # The dependant stops first. Its command replaces the waiting stop job of program, as an automatic restart can.
        directory = "/run/systemd/system/requires-program.service.d"
        self.on(f"mkdir {directory}; cat >{directory}/cancel.conf; touch /etc/table/cancel; systemctl daemon-reload",
                text="[Service]\nExecStop=-+/bin/sh -c 'rm /etc/table/cancel && systemctl --no-block start program'\n")
        self.addCleanup(self.on, f"rm -r {directory}; systemctl daemon-reload")
        self.lab.next_version()
        self.lab.edit("services/program.yaml", r"^\{", '{"limits": {"nofile": 4096}, ')
        self.lab.deploy()
        self.assertEqual(self.on("ls /etc/table"), "")
        self.assertEqual(self.show("LimitNOFILE", ["program"]), {"program": "4096"})
        self.settle(self.active, ALL)

    def test_a_release_whose_start_fails_goes_back(self):
        lab, before = self.lab, self.lab.versions()
        lab.next_version()
        lab.edit("fleet.yaml", "name: table,", "name: table, formed: true,")
        lab.edit("fleet.yaml", "mode: bootstrap", "mode: join")
        lab.edit("services/program.yaml", r'"program"\]', '"program", "broken"]')
        # The voters only stand in for a cluster, and answer on no port.
        self.assertIn("program.service fails with exit status 1", lab.run("imagegen deploy node01 --yes --skip ND038", 1))
        self.assertEqual(lab.versions(), before)
        self.settle(self.active, ALL)


class Debian12(Table):
    debian = "12"


class Newest(Table):
    """Debian 13 with the systemd of the unstable suite."""

    debian = "13"

    @classmethod
    def setUpClass(cls):
        cls.downloads = cls.enterClassContext(tempfile.TemporaryDirectory())
        subprocess.run([ROOT / "scripts/tables/fetch-directives", cls.downloads, "sid"], check=True)
        super().setUpClass()

    @classmethod
    def prepare_hosts(cls):
        super().prepare_hosts()
        cls.lab.run(f"cp {cls.downloads}/sid/cache/archives/*.deb {cls.lab.hosts.root('node01')}/var/tmp")
        cls.on("cd /var/tmp; rm -f base-files_* udev_*; DEBIAN_FRONTEND=noninteractive dpkg --force-all --install ./*.deb")
        cls.lab.power_cycle("node01")
        assert int(re.match(r"\d+", cls.on("systemctl show --value -p Version"))[0]) > RELEASES[cls.debian].systemd
