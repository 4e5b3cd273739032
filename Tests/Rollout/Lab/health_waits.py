"""`SERVICE.healthy` under a real systemd, with a server that becomes healthy some time after its start."""

from lab import NODES, LabCase, eventually

NODE = "node01"
OPTIONAL = ("follower", "hopeful")
PACKAGED_UNIT = """[Service]
ExecStart=/usr/local/bin/page ask
Restart=always
RestartSec=1s
[Install]
WantedBy=multi-user.target
"""


class WaitCase(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/waits", {NODE: NODES[NODE]}
    requiring = ("client", "workers@a", "workers@b")

    @classmethod
    def on(cls, script, **how):
        return cls.lab.on(NODE, "set -e\n" + script, **how)

    def property(self, unit, name):
        return self.on(f"systemctl show --value --property={name} {unit}")

    def invocations(self, *units):
        return {unit: self.property(unit, "InvocationID") for unit in units}

    def finding(self, unit, earlier_invocation):
        """Waits for a new start of a unit, and returns what it found on the health page."""
        script = f"""id=$(systemctl show --value --property=InvocationID {unit})
            [ -z "$id" ] || [ "$id" = "{earlier_invocation}" ] || journalctl -o cat _SYSTEMD_INVOCATION_ID=$id | sed -n 's/^found //p'"""
        try:
            return eventually(lambda: self.on(script))
        except AssertionError:
            self.fail(f"{unit} has not started:\n" + self.on("journalctl --boot --lines=60"))

    def assert_started(self, earlier_invocations, finding="200"):
        found = {unit: self.finding(unit, invocation) for unit, invocation in earlier_invocations.items()}
        self.assertEqual(found, dict.fromkeys(earlier_invocations, finding))

    def make_unhealthy(self):
        self.on("touch /run/unhealthy")
        self.addCleanup(self.on, "rm -f /run/unhealthy")

    def await_waiting(self, wait):
        eventually(lambda: self.property(wait, "SubState") == "start")

    def assert_nothing_failed(self):
        self.assertEqual(self.on("systemctl --failed --plain --no-legend"), "")


class WaitTests:
    """The tests for every system. Each leaves all services running."""

    def test_1_the_first_start_and_a_boot_wait(self):
        self.assert_started(dict.fromkeys(self.requiring + OPTIONAL))
        self.lab.power_cycle(NODE)
        self.assert_started(dict.fromkeys(self.requiring + OPTIONAL))

    def test_2_a_restart_and_a_crash_of_the_server_restart_only_what_requires_it(self):
        for command in ("restart", "kill --signal=KILL"):
            requiring, optional = self.invocations(*self.requiring), self.invocations(*OPTIONAL)
            self.on(f"systemctl {command} slow")
            self.assert_started(requiring)
            self.assertEqual(self.invocations(*OPTIONAL), optional)

    def test_3_a_restart_and_a_crash_of_a_client_wait_for_a_server_that_is_already_running(self):
        for command in ("restart --no-block", "kill --signal=KILL"):
            clients, others = self.invocations("client", "hopeful", "workers@a"), self.invocations("slow", "workers@b")
            self.make_unhealthy()
            self.on(f"systemctl {command} {' '.join(clients)}")
            for wait in ("client-awaits-slow", "hopeful-awaits-slow", "workers-awaits-slow@a"):
                self.await_waiting(wait)
            self.on("rm /run/unhealthy")
            self.assert_started(clients)
            self.assertEqual(self.invocations(*others), others)

    def test_4_after_the_timeout_only_a_requirement_keeps_waiting_and_starts_later(self):
        requiring, others = self.invocations(*self.requiring), self.invocations("plain", *OPTIONAL)
        self.make_unhealthy()
        self.on(f"systemctl restart --no-block {' '.join(requiring | others)}")
        self.assert_started(others, finding="503")
        for wait in ("client-awaits-slow", "workers-awaits-slow@b"):
            eventually(lambda wait=wait: self.property(wait, "NRestarts") != "0")
        self.assertEqual({self.property(unit, "ActiveState") for unit in self.requiring}, {"inactive"})
        self.on("rm /run/unhealthy")
        self.assert_started(requiring)
        self.assert_nothing_failed()

    def test_5_a_stop_of_either_service_ends_the_wait(self):
        for stopped in ("client", "slow"):
            client = self.invocations("client")
            self.make_unhealthy()
            self.on("systemctl restart --no-block client")
            self.await_waiting("client-awaits-slow")
            self.on(f"systemctl stop {stopped}")
            eventually(lambda: self.property("client-awaits-slow", "ActiveState") == "inactive")
            self.assertNotIn("client", self.on("rm /run/unhealthy; systemctl list-jobs"))
            self.assertEqual(self.property("client", "ActiveState"), "inactive")
            self.assert_nothing_failed()
            self.on(f"systemctl start {stopped}")
            self.assert_started(client)

    def test_6_an_order_alone_neither_starts_the_server_nor_waits_for_a_stopped_one(self):
        requiring, follower = self.invocations(*self.requiring), self.invocations("follower")
        self.on("systemctl stop slow; systemctl restart follower")
        self.assert_started(follower, finding="nothing")
        self.assertEqual([self.property(unit, "ActiveState") for unit in ("slow", "follower-awaits-slow")], ["inactive"] * 2)
        self.on("systemctl start slow")
        self.assert_started(requiring)

    def test_7_a_scheduled_task_of_a_service_without_a_unit_waits(self):
        self.make_unhealthy()
        self.on("systemctl start --no-block report-send")
        self.await_waiting("report-awaits-slow")
        self.on("rm /run/unhealthy; systemctl start report-send")
        self.assertNotIn("FAILURE", self.on("journalctl -u report-send"))

    def test_8_a_deploy_and_its_rollback_wait(self):
        requiring = self.invocations(*self.requiring)
        self.lab.edit("services/slow.yaml", r"\Z", "environment: {RELEASE: second}\n")
        self.deploy()
        self.assert_started(requiring)
        requiring = self.invocations(*self.requiring)
        self.lab.run("imagegen rollback waits --last --yes")
        self.assert_started(requiring)


class Debian13(WaitTests, WaitCase):
    debian, requiring = "13", (*WaitCase.requiring, "packaged")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.on("cat >/usr/local/bin/page; chmod +x /usr/local/bin/page", text=(cls.lab.profiles / "payloads/page").read_text())
        cls.on("cat >/usr/lib/systemd/system/packaged.service; systemctl daemon-reload", text=PACKAGED_UNIT)
        cls.lab.pin()
        cls.lab.deploy()

    def deploy(self, options="", status=0):
        self.lab.next_version()
        return self.lab.deploy(options, status)

    def test_9_a_release_whose_wait_does_not_end_rolls_back_and_leaves_no_wait(self):
        lab, version = self.lab, self.lab.versions()
        lab.edit("services/slow.yaml", "environment: .*\n", "")
        lab.edit("services/plain.yaml", r"\[slow\]", "[slow.healthy]")
        plain = self.invocations("plain")
        # The server is healthy until the release has begun, and its own unit does not change.
        lab.edit("services/plain.yaml", r"\Z", "tasks: {break: {when: before-update, run-as: root, script: touch /run/unhealthy}}\n")
        self.addCleanup(self.on, "rm -f /run/unhealthy")
        self.assertIn("plain.service", self.deploy(status=1))
        self.assertEqual(lab.versions(), version)
        self.assert_started(plain, finding="503")
        self.assertEqual(self.property("plain-awaits-slow", "ActiveState"), "inactive")

    def test_z_services_start_without_the_installer_after_an_ejection(self):
        self.on("imagegen-install eject")
        requiring = self.invocations(*self.requiring)
        self.on(f"systemctl restart {' '.join(self.requiring)}")
        self.assertEqual([unit for unit, invocation in requiring.items() if not self.finding(unit, invocation)], [])
        self.assertEqual(self.on("ls /etc/systemd/system | grep 'awaits.*service' || true"), "")


class Debian12(Debian13):
    debian = "12"
