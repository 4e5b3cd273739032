"""Services whose data lies on a mount from the host's own fstab, which fails or stops, and then returns."""

from lab import NODES, LabCase, eventually

NODE = "node01"
MOUNTS = "/srv/my-data /var/lib/ledger"
SERVICES = {
    "store": "user: store\nwrites: [/srv/my-data/store]",
    "client": "requires: [store]",
    "ledger": "user: ledger\nstate: {data: 1MiB}\ninstances: [a]",
}
UNITS = ("client", "ledger@a", "store")
WATCHES = ("imagegen-mounts@ledger@a", "imagegen-mounts@store")
# A volume that is empty whenever it is mounted, and cannot be mounted while /srv/unplugged exists. It is slow while /srv/slow does.
MOUNT_HELPER = """#!/bin/sh
while [ -e /srv/slow ]; do sleep 0.2; done
[ ! -e /srv/unplugged ] && exec mount -t tmpfs -o mode=755 volume "$2"
"""


class Debian13(LabCase):
    example, nodes, debian = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}, "13"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        (lab.profiles / "fleet.yaml").write_text(f"""fleet: {{schema: 1, name: bare, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.77.0.0/24}}}}
defaults: {{target: {{distribution: debian, version: "{cls.debian}"}}, firewall: false, services: [{", ".join(SERVICES)}]}}
""")
        (lab.profiles / "services").mkdir()
        for name, keys in SERVICES.items():
            (lab.profiles / f"services/{name}.yaml").write_text(
                f"service: {name}\nprogram: {{main: {{path: /bin/sleep}}}}\ncommand: [{{program: main}}, infinity]\n{keys}\n")
        lab.on(NODE, f"""set -e; cat >/sbin/mount.volume; chmod +x /sbin/mount.volume
            for path in {MOUNTS}; do echo "volume $path volume nofail 0 0" >>/etc/fstab; done
            systemctl daemon-reload; systemctl start {MOUNTS}""", text=MOUNT_HELPER)
        lab.pin()
        lab.deploy()

    def on(self, script):
        return self.lab.on(NODE, "set -e\n" + script)

    def running(self):
        return [unit for unit in UNITS if self.on(f"systemctl show --value --property=SubState {unit}") == "running"]

    def await_watches(self, state):
        """Waits until the units that start the services are waiting (`running`), or have nothing more to do (`exited`)."""
        eventually(lambda: set(self.on(f"systemctl show --value --property=SubState {' '.join(WATCHES)}").split()) <= set(state.split()))
        eventually(lambda: not self.on("systemctl list-jobs --no-legend"))

    def assert_all_start(self):
        eventually(lambda: self.running() == list(UNITS))
        self.await_watches("exited")
        self.assertEqual(self.on("findmnt -no FSTYPE -T /srv/my-data/store; stat -c %U /srv/my-data/store").split(), ["tmpfs", "store"])
        self.assertEqual(self.on("systemctl --failed --plain --no-legend"), "")

    def stop_mounts(self):
        self.on(f"systemctl stop {MOUNTS}")
        self.assertEqual(self.running(), [])

    def test_services_start_when_a_mount_that_failed_at_boot_appears(self):
        self.on("touch /srv/unplugged")
        self.lab.power_cycle(NODE)
        self.await_watches("running")
        self.assertEqual(self.running(), [])
        self.on(f"rm /srv/unplugged; for path in {MOUNTS}; do mount $path; done")
        self.assert_all_start()

    def test_services_start_on_an_empty_volume_that_is_mounted_after_the_boot_has_created_directories(self):
        self.on("touch /srv/slow")
        self.lab.power_cycle(NODE)
        eventually(lambda: self.on("systemctl is-active systemd-tmpfiles-setup || true") == "active")
        self.on("rm /srv/slow")
        self.assert_all_start()

    def test_services_start_again_with_their_mount(self):
        self.stop_mounts()
        self.await_watches("running")
        self.on(f"systemctl start {MOUNTS}")
        self.assert_all_start()
        for command in (f"systemctl stop {MOUNTS}; systemctl start {MOUNTS}", f"systemctl restart {MOUNTS}"):
            self.on(command)
            self.assert_all_start()

    def test_a_service_that_the_operator_stops_before_or_after_its_mount_stays_stopped(self):
        for commands in (f"systemctl stop store; systemctl stop {MOUNTS}", f"systemctl stop {MOUNTS}; systemctl stop store"):
            self.on(f"{commands}; systemctl start {MOUNTS}")
            eventually(lambda: "ledger@a" in self.running())
            self.await_watches("exited dead")
            self.assertEqual(self.running(), ["ledger@a"])
            self.on("systemd-tmpfiles --create --prefix=/srv/my-data; systemctl start store")
            self.assert_all_start()

    def test_a_service_that_is_held_for_a_restore_stays_stopped(self):
        directory = "/run/systemd/system.control/store.service.d"
        self.stop_mounts()
        self.on(f"""mkdir -p {directory}; printf '[Unit]\\nConditionPathExists=!/\\n' >{directory}/imagegen-hold.conf
            systemctl daemon-reload; systemctl start {MOUNTS}""")
        self.await_watches("exited")
        self.assertNotIn("store", self.running())
        self.on(f"rm -r {directory}; systemctl daemon-reload; systemctl start store")
        self.assert_all_start()


class Debian12(Debian13):
    debian = "12"
