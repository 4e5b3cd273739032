"""A node with a wrong clock. Hosts in namespaces share this machine's, so this one is a virtual machine."""

import json
import pathlib
import shlex
import subprocess
import time

from hosts import DEBIAN, RELEASES
from lab import ROOT, LabCase, eventually

BYSTANDER = {"bystander": "10.77.0.20"}
SUITE = RELEASES[DEBIAN].suite
SYSTEM = ROOT / f".build/rollout-guest-{SUITE}"
NETWORK = r"[Match]\nType=ether\n[Network]\nAddress=10.77.0.11/24\nLinkLocalAddressing=no\n"


class WrongClock(LabCase):
    # A lab needs a host.
    nodes = BYSTANDER

    @classmethod
    def setUpClass(cls):
        if not (SYSTEM / "etc/ssh/ssh_host_ed25519_key.pub").exists():
            packages = "systemd-sysv,udev,dbus,openssh-server,curl,login"
            subprocess.run(["unshare", "--mount", "debootstrap", "--variant=minbase", f"--include={packages}", SUITE, SYSTEM],
                           check=True, stdout=subprocess.DEVNULL)
        super().setUpClass()

    def boot(self):
        kernel = str(max(pathlib.Path("/boot").glob("vmlinuz-*-cloud-amd64")))
        self.lab.run(f"""cd "{SYSTEM}"; install -D $LAB/operator.pub root/.ssh/authorized_keys
            printf '{NETWORK}' >etc/systemd/network/lan.network; systemctl --root=. enable systemd-networkd
            mkfs.ext4 -q -d . $LAB/disk 2G; ip tuntap add guest mode tap; ip link set guest master br0 up""")
        self.lab.start(f"""exec qemu-system-x86_64 -accel ${{VM_ACCEL:-tcg}} -m 512 -nographic -rtc base=2020-01-01 -kernel {kernel} \
            -initrd {kernel.replace("vmlinuz", "initrd.img")} -append 'root=/dev/vda rw console=ttyS0 quiet no_timer_check mitigations=off' \
            -drive file=$LAB/disk,format=raw,if=virtio -nic tap,ifname=guest,script=no,downscript=no,model=virtio""").until("login:")
        return self.lab.run(f"ssh-keygen -lf '{SYSTEM}/etc/ssh/ssh_host_ed25519_key.pub'").split()[1]

    def patiently(self, line, status=0):
        """An emulated machine on a busy host may not answer within ssh's time limit, which is exit status 3."""
        return self.lab.run(f"for _ in $(seq 20); do {line} >said 2>&1 && code=0 || code=$?; [ $code = 3 ] || break; done\n"
                            "cat said; exit $code", status)

    def on(self, command):
        return self.patiently(f"imagegen run node01 -c {shlex.quote(command)}")

    def state(self):
        return json.loads(self.on("imagegen-install status --json 2>/dev/null"))

    def test_15_a_release_is_refused_before_its_date_and_the_countdown_ignores_the_clock(self):
        lab = self.lab
        lab.run("rm profiles/etcd/nodes/node0[23].yaml")
        lab.edit("fleet.yaml", "(?s)authorities:.*", f'defaults: {{mode: bootstrap, target: {{distribution: debian, version: "{DEBIAN}"}}}}')
        lab.edit("fleet.yaml", "2026-01-01", time.strftime("%F", time.gmtime()))
        lab.edit("services/etcd.yaml", "(?s)program:.*", "program: {main: {path: /bin/sleep}}\ncommand: [{program: main}, infinity]")
        lab.run("imagegen secrets etcd")
        plan = lab.run(f"until imagegen deploy etcd --pin node01={self.boot()}; do [ $? = 3 ]; sleep 2; done", 1)
        self.assertIn("ND036", plan)
        said = self.patiently('"$IMAGEGEN" deploy etcd --yes', 1)
        self.assertIn("ND036", said)
        self.on(f"date --set @{int(time.time())}")
        self.assertIn("ND035", self.patiently('"$IMAGEGEN" deploy etcd --yes', 1))
        lab.follow(said)

        lab.release()
        run = lab.start("exec imagegen deploy etcd --yes --confirm-within 60").until("switches")
        eventually(lambda: "unconfirmed" in self.state())
        run.kill()
        self.on("date --set '+5 years'; sleep 3")
        self.assertLessEqual({"unconfirmed", "heldBy"}, set(self.state()))
        self.on("date --set '-10 years'")
        eventually(lambda: self.state()["version"] == "0.1.0", 240)
