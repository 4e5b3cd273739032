"""How often a rollout reads a program that it does not change, and that it still finds a damaged one."""

import hashlib
import pathlib
import re
import signal
import subprocess
import tempfile

import restarts
from lab import eventually
from restarts import NODE

SIZE = 10_000_000
PROGRAM = b"#!/bin/sh\nexec sleep infinity\n".ljust(SIZE, b"#")
INSTALLED = "/opt/large/large-program"
# This changes the program on the node, and keeps its size and modification time.
DAMAGE = f"""file=$(realpath {INSTALLED}); touch -r $file /run/former-time
printf X | /bin/dd of=$file bs=1 seek={SIZE - 1} conv=notrunc status=none; touch -r /run/former-time $file"""


class UnchangedProgram(restarts.OneHost):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.lab.profiles / "large-program").write_bytes(PROGRAM)
        cls.change_one_line()
        cls.lab.deploy()

    @classmethod
    def change_one_line(cls):
        payload = {"payload": "large-program", "sha256": hashlib.sha256(PROGRAM).hexdigest(), "path": INSTALLED}
        cls.write({
            "large": {"program": {"large": payload}, "command": [{"program": "large"}], "health": {"steady": "0s"}},
            "small": {"program": {"sleep": {"path": "/bin/sleep"}}, "health": {"steady": "0s"},
                      "command": [{"program": "sleep"}, f"{cls.lab.sequence}d"]}})

    def count_passes(self, command):
        """Runs a command, and returns how many times the node has read the program meanwhile."""
        systemd = self.lab.hosts.root(NODE).split("/")[2]
        processes = [systemd, *subprocess.check_output(["pgrep", "--parent", systemd, "--exact", "sshd"], text=True).split()]
        with tempfile.TemporaryDirectory() as directory:
            tracer = subprocess.Popen(["strace", "-qq", "-ff", "-y", "-s0", "-e", "trace=read,pread64", "-o", f"{directory}/trace",
                                       "-p", ",".join(processes)])
            try:
                eventually(lambda: all(f"TracerPid:\t{tracer.pid}\n" in pathlib.Path(f"/proc/{process}/status").read_text()
                                       for process in processes))
                self.lab.run(command)
            finally:
                tracer.send_signal(signal.SIGTERM)
                tracer.wait()
            traces = "".join(path.read_text() for path in pathlib.Path(directory).iterdir())
        return round(sum(map(int, re.findall(rf"{INSTALLED}>.* = (\d+)$", traces, re.MULTILINE))) / SIZE, 1)

    def damage_before(self, program):
        """Has the node damage the file when a rollout next starts this program."""
        wrapper = f"/usr/local/sbin/{program}"
        self.lab.on(NODE, f"cat >{wrapper}; chmod +x {wrapper}",
                    text=f'#!/bin/sh\nrm $0\n{DAMAGE}\nexec /bin/{program} "$@"\n')

    def assert_refused(self, reason):
        """Checks that a rollout fails for this reason and leaves the active release, and that the next one repairs it."""
        before = self.lab.versions()
        self.change_one_line()
        self.assertRegex(self.lab.deploy(status=1), reason)
        self.assertEqual(self.lab.versions(), before)
        self.assertIn("files changed by hand: 1", self.lab.run("imagegen status", 1))
        self.assertIn("content differs", self.lab.on(NODE, "imagegen-install attest 2>&1", check=False))
        self.lab.deploy("--skip ND041")
        self.lab.on(NODE, "imagegen-install attest")

    def test_1_a_rollout_reads_it_for_the_plan_and_before_the_switch(self):
        self.change_one_line()
        self.assertEqual(self.count_passes("imagegen deploy --all --yes"), 2)

    def test_2_status_reads_it_and_a_restart_does_not(self):
        self.assertEqual(self.count_passes("imagegen status"), 1)
        self.assertEqual(self.count_passes("imagegen restart small --all --yes"), 0)

    def test_3_damage_before_the_plan_is_found_by_the_plan(self):
        self.lab.on(NODE, DAMAGE)
        self.assert_refused("has files that were changed by hand: .*large-program")

    def test_4_damage_after_the_plan_is_found_when_the_release_is_staged(self):
        self.damage_before("dd")
        self.assert_refused("(?s)cannot take the release.*large-program")

    def test_5_damage_after_staging_is_found_before_the_switch(self):
        self.damage_before("systemd-run")
        self.assert_refused("large-program.*no intact copy")
