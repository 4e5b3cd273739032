"""What `deploy`, its plan and `status` say has become of a node whose switch has failed."""

from lab import LabCase

SERVICE = """service: plain
program: {{sh: {{path: /bin/sh}}}}
command: [{{program: sh}}, -c, '{script}']
start: {{restart: "no"}}
credentials: {{token: {{secret: token}}}}
files: {{config: {{path: /etc/plain.conf, text: {config}}}}}
reload: [/bin/true]
{rest}
"""
# It does not start if the host has a file that says so, or with a certain secret.
WORKING = 'test ! -e /etc/broken && ! grep -q wrong "$CREDENTIALS_DIRECTORY/token" && exec sleep infinity'
STEADY = "health: {steady: 1s}"


class SwitchCase(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/tended", {"node01": "10.77.0.11"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.edit("fleet.yaml", "defaults:", "secrets: {token: {kind: given}}\ndefaults:")
        cls.write_release()
        cls.lab.run("echo right | imagegen secrets set token")
        cls.lab.pin()

    @classmethod
    def write_release(cls, script=WORKING, config="first", rest=STEADY):
        """Writes the next release, and returns its version."""
        (cls.lab.profiles / "services/plain.yaml").write_text(SERVICE.format(script=script, config=config, rest=rest))
        return cls.lab.next_version()

    def assert_fails(self, ending, command="deploy tended --confirm-within 15", code="RO020", status=1):
        output = self.lab.run(f"imagegen {command} --yes", status)
        self.assertRegex(output, rf"error\[{code}\]: node01 .*; {ending}\n")
        return output


class FirstRelease(SwitchCase):
    def test_1_one_that_does_not_start_is_removed(self):
        self.write_release("exit 1")
        self.assert_fails("it rolled back, and has no release")
        self.assertEqual(self.lab.versions(), [None])

    def test_2_one_that_is_not_ready_stays(self):
        # This directory exists only during the switch, so the check fails after the release is confirmed.
        version = self.write_release(rest="health: {ready: {command: [/usr/bin/test, -e, /run/imagegen-deploy]}}")
        self.assert_fails(f"it still runs the failed release {version}, as it has none to roll back to")
        self.assertEqual(self.lab.versions(), [version])


class Updates(SwitchCase):
    def setUp(self):
        self.lab.on("node01", "rm -f /etc/broken")
        self.version = self.write_release()
        self.lab.deploy()

    def test_a_release_that_fails_is_rolled_back_and_the_next_plan_says_so(self):
        self.write_release("exit 1")
        self.assertNotIn("has failed on", self.assert_fails(f"it rolled back to release {self.version}"))
        self.assertEqual(self.lab.versions(), [self.version])
        plan = self.lab.run("imagegen deploy tended --dry-run")
        self.assertIn("this release has failed on node01", plan)
        self.assertIn("plain.service", self.lab.follow(plan, "history"))
        self.write_release("exec sleep 1d")
        self.assertNotIn("has failed on", self.lab.run("imagegen deploy tended --dry-run"))

    def test_a_release_that_is_refused_at_the_switch_never_starts(self):
        process = self.lab.on("node01", "systemctl show -P InvocationID plain")
        # The task runs after the plan and the staging, so only the switch sees its edit.
        self.write_release("exec sleep 1d", rest="tasks: {edit: {when: before-update, script: echo >>/etc/plain.conf}}")
        self.assertIn("ND041", self.assert_fails(f"it refused the change, and still runs release {self.version}"))
        self.assertEqual(self.lab.on("node01", "systemctl show -P InvocationID plain"), process)
        self.write_release()
        self.lab.deploy("--skip ND041")

    def test_a_secret_that_fails_is_rolled_back(self):
        self.lab.run("echo wrong | imagegen secrets set token")
        self.addCleanup(self.lab.run, "echo right | imagegen secrets set token")
        self.assert_fails(f"it rolled back to release {self.version} with its previous secrets")

    def test_a_previous_release_that_does_not_start_either_is_not_called_rolled_back(self):
        self.lab.on("node01", "touch /etc/broken")
        self.write_release("exit 1")
        self.assert_fails(f"it has not finished its return to release {self.version}", code="RO021", status=3)
        self.assertEqual(self.lab.versions(), [self.version])

    def test_a_rollback_that_fails_is_undone(self):
        version = self.write_release("exec sleep 1d")
        self.lab.deploy()
        self.lab.on("node01", "touch /etc/broken")
        self.assert_fails(f"it undid the rollback, and returned to release {version}", "rollback tended --last")
        self.assertEqual(self.lab.versions(), [version])

    def test_a_repair_that_fails_keeps_the_release(self):
        self.lab.on("node01", "touch /etc/broken; systemctl stop plain")
        self.assert_fails(f"it still runs the failed release {self.version}")
        self.lab.run("imagegen restart plain tended --yes", 1)
        self.assert_fails(f"it still runs the failed release {self.version}", code="RO021", status=3)
        self.assertIn("node01 has failed to start plain.service", self.lab.run("imagegen status tended", 1))

    def test_a_restart_that_fails_is_named_and_makes_a_reload_uncertain(self):
        self.write_release(config="second")
        self.assertRegex(self.lab.run("imagegen deploy tended --dry-run"), "reloads plain.service")
        self.lab.on("node01", "touch /etc/broken")
        self.assert_fails(f"it still runs release {self.version}, as a restart has nothing to roll back", "restart plain tended")
        status = self.lab.run("imagegen status tended", 1)
        self.assertRegex(status, "(?s)restart failed.*node01 has failed to restart plain.service")
        self.assertNotIn("interrupted", status)
        plan = self.lab.run("imagegen deploy tended --dry-run")
        self.assertIn("restarts are not known", plan)
        self.assertNotIn("reloads plain.service", plan)


class LostNode(SwitchCase):
    def test_the_state_of_a_node_that_does_not_answer_is_unknown(self):
        self.lab.deploy()
        self.write_release(rest="health: {steady: 8s}\nlimits: {nofile: 4096}")
        rollout = self.lab.start("imagegen deploy tended --yes --confirm-within 15").until("node01: switches")
        self.lab.hosts("cut", "node01")
        self.assertRegex(rollout.end(3), r"error\[RO021\]: node01 does not answer after the switch.*; it is unknown which release it runs")


class StateOfPackage(SwitchCase):
    def test_the_command_in_the_warning_lets_the_account_write(self):
        unit = "[Service]\nUser=daemon\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
        self.lab.on("node01", "cat >/lib/systemd/system/store.service; systemctl daemon-reload; mkdir /var/lib/store", text=unit)
        (self.lab.profiles / "services/plain.yaml").write_text(f"service: plain\nexisting-unit: store\nstate: {{data: {{path: store}}}}\n{STEADY}\n")
        output = self.lab.deploy()
        self.assertIn("store.service runs as daemon, who cannot write to its state in /var/lib/store", output)
        self.lab.on("node01", "chown" + output.split("`chown")[1].split("`")[0])
        self.lab.on("node01", "runuser -u daemon -- touch /var/lib/store/file")
        self.lab.next_version()
        self.assertNotIn("cannot write", self.lab.deploy())
