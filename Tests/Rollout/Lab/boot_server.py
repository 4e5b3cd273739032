"""A host that serves a published root by the units that `publish` has written."""

import atexit
import json
import os
import pathlib
import re
import shutil
import signal
import unittest

from hosts import DEBIAN, RELEASES
from lab import ROOT, eventually
from stack import Stack

SERVER = "10.77.0.2"
SERVERS = """fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.77.0.0/24}}
"""
BOOT = f"""node: boot
target: {{distribution: debian, version: "{DEBIAN}"}}
addresses: {{lan: {SERVER}}}
packages: [dnsmasq-base, nginx]
"""
MACHINE = """node: n1
target: {nixos: "25.11"}
mac: "52:54:00:00:01:01"
addresses: {lan: 10.77.0.101}
disk: {layout: lvm, device: /dev/disk/by-id/virtio-n1, size: 20GiB, volumes: {root: rest}}
"""
# A kernel that nothing boots.
KERNEL = """mkdir -p modules/kernel; echo kernel >kernel
for name in virtio_pci virtio_blk virtio_net; do echo module >modules/kernel/$name.ko; echo kernel/$name.ko: >>modules/modules.dep; done"""
PXE = "/srv/my 100% pxe"


class BootServer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        atexit.register(cls.doClassCleanups)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        cls.stack = stack = Stack("shop", cls.addClassCleanup)
        shutil.rmtree(stack.profiles)
        cls.srv = stack.directory / "srv"
        for path, text in {stack.profiles / "fleet.yaml": SERVERS, stack.profiles / "nodes/boot.yaml": BOOT,
                           cls.srv / "profiles/rack/fleet.yaml": SERVERS.replace("shop", "rack"),
                           cls.srv / "profiles/rack/nodes/n1.yaml": MACHINE}.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        for name in "imagegen", "imagegen-install":
            shutil.copy(pathlib.Path(os.environ["IMAGEGEN"]).with_name(name), cls.srv)
        stack.type(f"cd {cls.srv}; {KERNEL}")
        stack.up()
        stack.deploy()

    def publish(self, words):
        return self.change_directory(f"{words} --server {SERVER} --kernel kernel --modules modules")

    def change_directory(self, words):
        """As on the host, which lacks the parts of a boot image. Then the host gets the result."""
        said = self.stack.type(f"""unshare --mount bash -ec 'mount --bind {self.srv} /srv; cd /srv
            ./imagegen {words} --to "{PXE}"'""")
        self.stack.type(f"tar -C {self.srv} -c . | imagegen lab exec --on boot -- tar -C /srv -x")
        return said

    def get(self, path, port=80):
        url = f"http://{SERVER}:{port}/{path}"
        return self.stack.type(f"imagegen lab exec -- curl -sS --noproxy '*' -o /dev/null -w '%{{http_code}}' '{url}'", None)

    def machine(self):
        return json.loads(self.stack.on("boot", f"/srv/imagegen boot list --to '{PXE}' --format json"))["machines"][0]

    def serves(self):
        eventually(lambda: self.get("current/http/boot.ipxe") == "200")
        offers = self.stack.type(f"imagegen lab exec -- python3 {ROOT}/Tests/Netboot/BootNetwork/dhcp_probe.py br0")
        self.assertIn("bios address=10.77.0.101 boot=undionly.kpxe", offers)
        self.assertIn("stranger nothing", offers)
        self.assertIn("#!ipxe", self.stack.type(f"imagegen lab exec -- curl -sS --noproxy '*' tftp://{SERVER}/autoexec.ipxe"))
        self.assertEqual(self.get("state/systemd/boot-server"), "404")

    def test_it_serves_and_takes_reports_after_a_restart_and_can_be_disabled(self):
        on = self.stack.on
        said = self.publish("publish n1") + self.publish("boot arm n1 --yes")
        enable = re.search(r"`sudo (sh .* enable)`", said)[1]
        self.assertEqual(json.loads(self.stack.type(f"imagegen lint '{self.srv}{PXE[4:]}/state/systemd' --format json"))["diagnostics"], [])
        on("boot", "systemctl start nginx")
        self.addCleanup(on, "boot", "systemctl enable nginx")
        on("boot", re.search(r"`(systemctl [^`]*)`", on("boot", enable, 1))[1])
        disable = re.search(r"`sudo (sh .* disable)`", on("boot", enable))[1]
        self.serves()

        self.stack.type("imagegen lab off boot; imagegen lab on boot")
        self.serves()
        reloads = "journalctl --quiet --boot --unit imagegen-boot-dhcp | grep -c 'read .*hosts.d'"
        before = on("boot", reloads)
        nonce = re.search(r"imagegen.nonce=(\w+)", on("boot", f"cat '{PXE}/current/http/node/rack-n1.ipxe'"))[1]
        self.assertEqual(self.get(f"report/n1/installed?nonce={nonce}"), "204")
        eventually(lambda: self.machine()["state"] == "installed")
        eventually(lambda: on("boot", reloads) != before)
        self.assertEqual(on("boot", "systemctl --failed --no-legend"), "")

        on("boot", disable)
        self.assertNotIn("200", self.get("current/http/boot.ipxe"))
        self.assertEqual(on("boot", "find /etc/systemd/system -name 'imagegen-boot*'"), "")

    def test_with_external_dhcp_it_leaves_port_80_to_another_web_server(self):
        on = self.stack.on
        on("boot", "systemctl start nginx")
        said = self.publish("publish n1 --dhcp external") + self.publish("boot arm n1 --yes")
        enable = re.search(r"`sudo (sh .* enable)`", said)[1]
        self.assertIn("--http-port", on("boot", enable, 1))
        self.publish("publish n1 --http-port 8080")
        self.assertIn("disarm them, publish them again", on("boot", enable, 1))
        self.change_directory("boot disarm n1")
        self.publish("publish n1")
        self.addCleanup(on, "boot", re.search(r"`sudo (sh .* disable)`", on("boot", enable))[1])
        eventually(lambda: self.get("current/http/boot.ipxe", port=8080) == "200")
        self.assertIn(":8080/", self.stack.type(f"imagegen lab exec -- curl -sS --noproxy '*' tftp://{SERVER}/autoexec.ipxe"))
        self.assertEqual(on("boot", "ss --no-header --udp --listening 'sport = :67'"), "")
        # The running units follow a further move by themselves.
        self.publish("publish n1 --http-port 8081")
        eventually(lambda: self.get("current/http/boot.ipxe", port=8081) == "200")
        self.assertEqual(on("boot", "systemctl --failed --no-legend"), "")

    def test_status_warns_of_a_host_without_security_updates_and_offers_the_suite(self):
        self.assertNotIn("RO150", self.stack.type("imagegen lab status shop"))
        self.stack.on("boot", "rm /etc/apt/sources.list.d/debian-security.list")
        said = self.stack.type("imagegen lab status shop")
        self.assertIn("warning[RO150]: boot gets no security updates", said)
        self.stack.follow(said, f"{RELEASES[DEBIAN].suite}-security")
        self.assertNotIn("RO150", self.stack.type("imagegen lab status shop"))
