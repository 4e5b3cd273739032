"""The preset `container-host` with Debian's containerd."""

import re

from backups import BackupCase
from database_backups import FLEET
from hosts import retarget
from projects import COMMIT

RUNTIME = """service: runtime
packages: [containerd, busybox-static]
replaces: [containerd.service]
program: {daemon: {path: /usr/bin/containerd}}
command: [{program: daemon}]
environment: {RELEASE: one}
user: root
writes: [/srv/root/data]
start: {type: notify}
sandbox: {preset: container-host}
health: {steady: 0s}
"""
# A lab may have no cpu controller.
RUN = "ctr run --null-io --cpu-shares 0 --rootfs"
# It overwrites its file in place, and notes a clean end.
DATABASE = "exec 3<>/data/table; trap 'echo clean >/data/end; exit' TERM; while sleep 0.1; do echo $((i += 1)) 1<>/data/table; done"


class Containerd(BackupCase):
    def containers(self):
        return sorted(self.on("ctr task ls | grep RUNNING | tr -s ' '").split("\n"))

    def deploy(self, edit):
        return self.type(f"cd profiles/shop; {edit}; cd ../..; {COMMIT}; imagegen lab deploy shop --yes --start-empty")

    def test_containers_survive_releases_and_end_at_shutdown(self):
        self.repository("")
        self.write({"fleet.yaml": FLEET["fleet.yaml"], "services/runtime.yaml": RUNTIME,
                    "nodes/web1.yaml": FLEET["nodes/web1.yaml"].replace("db, shop", "runtime")})
        retarget(self.profiles)
        self.type(f"{COMMIT}; imagegen init --backup; imagegen lab up")
        refusal = self.type("""cd profiles/shop; sed -i 's/runtime]/runtime, backup]/; s/# STOP: .*/STOP: runtime/' nodes/* services/*
            cd ../..; ! imagegen check""")
        # The line is untrue of the database below, so that the test can see what the backup does about that.
        line = re.search(r"(?s)error\[PR153\].*?set `([^`]*)`", refusal)[1]
        said = self.deploy(f"sed -i 's/STOP: runtime/&\\n  {line}/' services/backup.yaml")
        self.assertIn("the containers of runtime.service keep running", said)
        self.on(f"""install -D /bin/busybox /srv/root/bin/busybox; cat >/srv/root/database <<'END'\n{DATABASE}\nEND
            {RUN} -d /srv/root deaf /bin/busybox sleep 9999; {RUN} -d /srv/root database /bin/busybox sh /database""")
        containers = [line.split()[:2] for line in self.containers()]
        self.assertEqual(len(containers), 2)
        daemon = self.on("systemctl show -P MainPID runtime")
        said = self.deploy("sed -i s/one/two/ services/runtime.yaml")
        self.assertNotEqual(self.on("systemctl show -P MainPID runtime"), daemon)
        self.assertEqual([line.split()[:2] for line in self.containers()], containers)
        self.assertIn("the containers of runtime.service keep running", said)
        self.assertIn("leaves the containers of runtime.service running", self.type("imagegen lab remove web1 --dry-run"))
        self.on(f"{RUN} --rm --cap-add CAP_SYS_MODULE /srv/root privileged /bin/busybox true")

        self.type("echo 'unit: {Service: {KillMode: mixed}}' >>profiles/shop/services/runtime.yaml")
        self.assertIn("the containers of runtime.service end", self.type("imagegen lab deploy shop --dry-run"))
        self.type("git checkout profiles")

        said = self.type("imagegen lab run web1 restic -- init; ! imagegen lab run web1 save")
        self.assertRegex(said, "(?s)has written to /srv/root/data/table.*STOP does not end it.*only partial")
        self.assert_nothing_delays_the_shutdown()

    def assert_nothing_delays_the_shutdown(self):
        """systemd waits 90 seconds for each process that is left once the units have stopped."""
        self.on("""systemd-run --unit witness -p Before=runtime.service -p RemainAfterExit=yes \\
            -p 'ExecStop=sh -c "sleep 1; cat /proc/[0-9]*/comm >/srv/left"' true; systemctl --no-block poweroff""")
        self.type("timeout 300 sh -c 'while imagegen lab exec --on web1 -- true; do sleep 1; done'; imagegen lab on web1")
        left = self.on("cat /srv/left")
        self.assertIn("systemd", left)
        self.assertNotRegex(left, "busybox|containerd")
        self.assertEqual(self.on("cat /srv/root/data/end"), "clean")
