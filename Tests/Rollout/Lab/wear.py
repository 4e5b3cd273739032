"""What `status` sees of a server that cannot work, and units of the host that a release stops or masks."""

import json

from lab import NODES, LabCase

LISTENER = "[Service]\nExecStart=/usr/bin/python3 -m http.server 8000 --directory /mnt\n"


class Wear(LabCase):
    """The tests build on each other."""

    example, nodes = "Tests/Rollout/Lab/fleets/tended", {"node01": NODES["node01"]}

    def on(self, script, **how):
        return self.lab.on("node01", "set -e\n" + script, **how)

    def status(self, status):
        return self.lab.run("imagegen status --fail-on warning", status)

    def job(self, status=0):
        return json.loads(self.lab.run("imagegen status --format json", status))["nodes"][0]["tasks"][0]

    def release(self, file, old, new):
        self.lab.edit(file, old, new)
        self.lab.next_version()

    def test_1_a_node_without_a_release_is_a_warning(self):
        self.lab.edit("services/plain.yaml", r"tasks:\n  job: \{", "state: {data: {path: plain}}\ntasks:\n  job: {run-as: service, ")
        self.lab.pin()
        said = self.status(1)
        self.assertRegex(said, r"(?s)^tended: no release\n.*warning\[RO128\]")
        self.lab.follow(self.lab.follow(said, "deploy"), "--yes")
        self.lab.next_version()
        self.assertRegex(self.status(0), r"^tended: release 0.1.0\n")

    def test_2_a_file_system_that_takes_nothing_is_a_warning(self):
        for place in "/var/lib/private/plain", "/var/lib/of a package":
            self.on(f"mkdir -p '{place}'; mount -t tmpfs -o size=4m,nr_inodes=100 none '{place}'")
            self.status(0)
            for script, state, word in (("! cat /dev/zero >large", "has 0 MiB free", "du -x"),
                                        ("rm large; ! touch {1..100}", "has 0 inodes free", "du -x"),
                                        ('rm ./*; mount --options-mode ignore -o remount,ro "$PWD"', "is read-only", "journalctl")):
                self.on(f"cd '{place}'; {script}")
                said = self.status(1)
                self.assertIn(f"the file system at {place} {state}", said)
                self.lab.follow(said, word)
            self.on(f"umount '{place}'")

    def test_3_the_last_good_run_outlasts_a_failure_a_boot_and_the_journal(self):
        self.assertNotIn("lastGood", self.job())
        self.on("echo true >/etc/job; systemctl start plain-job; touch -c -d '3 days ago' /var/lib/imagegen/good-runs/plain-job")
        self.on("echo false >/etc/job; ! systemctl start plain-job; journalctl --sync")
        # The job of an earlier release leaves only an entry in the journal.
        self.assertLess(self.job(1)["lastGoodAgeSeconds"], 86400)
        self.on("journalctl --rotate --vacuum-time=1us")
        self.assertRegex(self.status(1), "plain.job failed at .*, last good run 3 days ago")
        good = self.job(1)["lastGood"]
        self.lab.power_cycle("node01")
        self.lab.wait_until_well()
        self.lab.run("imagegen run node01 job", 1)
        self.assertEqual(self.job(1)["lastGood"], good)
        self.on("echo true >/etc/job")
        self.lab.run("imagegen run node01 job")
        self.assertGreater(self.job()["lastGood"], good)

    def test_4_a_mask_of_the_host_is_not_in_the_way_and_returns(self):
        self.on("cat >/lib/systemd/system/unwanted.service; systemctl mask unwanted", text=LISTENER)
        self.release("services/plain.yaml", "state:", "replaces: [unwanted]\nstate:")
        self.lab.deploy()
        self.status(0)
        self.lab.run("imagegen rollback tended --yes")
        self.assertEqual(self.on("readlink /etc/systemd/system/unwanted.service"), "/dev/null")

    def test_5_a_port_is_free_only_if_the_plan_stops_its_unit(self):
        self.on("tee /lib/systemd/system/{first,second,hosts}.service; systemctl daemon-reload", text=LISTENER)
        (self.lab.profiles / "services/web.yaml").write_text(
            "service: web\nexisting-unit: first\nports: {http: {tcp: 8000, from: clients}}\nhealth: {ready: {tcp: http}, steady: 1s}\n")
        self.release("nodes/node01.yaml", "plain", "plain, web")
        self.lab.deploy()
        self.release("services/web.yaml", "first", "second")
        self.assertIn("stops first.service", self.lab.deploy())
        self.on("systemctl stop second; systemctl start hosts")
        self.release("services/web.yaml", "second", "hosts")
        self.lab.deploy()
        self.release("services/web.yaml", "hosts", "first")
        self.assertIn("ND018", self.lab.deploy(status=1))
        self.lab.edit("services/web.yaml", "first", "hosts")

    def test_6_a_failed_login_of_exec_leaves_no_script(self):
        ssh = self.lab.program("ssh", 'case $* in *RequestTTY=force*) exit 255 ;; esac\nexec /usr/bin/ssh "$@"')
        self.addCleanup(ssh.unlink)
        self.lab.run("script -qec 'imagegen exec plain -- true' /dev/null", 255)
        self.assertEqual(self.on("find /run -maxdepth 1 -name 'imagegen-console.*'"), "")

    def test_7_an_ejected_host_is_no_warning_and_its_jobs_leave_no_stamp(self):
        self.lab.run("imagegen eject node01 --yes")
        self.on("systemctl start plain-job; test ! -e /var/lib/imagegen/good-runs")
        self.assertNotIn("RO128", self.status(None))
