"""Machines in QEMU boot from their netboot directories behind a plain web server, and accept the profile's ssh key.

Run this in a network namespace of its own. QEMU's DHCP server names the script, and leases another address than the profile's.
"""

import functools
import http.server
import socket
import subprocess
import threading
import time

from builds import BuildCase

BOOT_TIMEOUT = 600
LEASED_ADDRESS = "192.168.100.200"
UEFI = ["-machine", "q35", "-bios", "/usr/share/ovmf/OVMF.fd"]
BIOS = ["-machine", "pc,graphics=off"]


class StaticBoot(BuildCase):
    def setUp(self):
        super().setUp()
        self.assertNotIn("default", subprocess.check_output(["ip", "route"], text=True), "use a network namespace")
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        self.authorize_new_key()

    def serve(self, directory):
        """Serves the directory on the port to which a boot image would report. Returns the growing list of requests."""
        requests = []

        class Handler(http.server.SimpleHTTPRequestHandler):
            def log_request(self, code="-", size="-"):
                requests.append((self.path, code))

        handler = functools.partial(Handler, directory=directory)
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 80), handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return requests

    def start_machine(self, firmware, script, mac, address, serial):
        self.type("qemu-img create -q -f qcow2 disk.qcow2 100G; touch console")
        network = (f"user,id=net,net=192.168.100.0/24,host=192.168.100.1,dhcpstart={LEASED_ADDRESS},"
                   f"bootfile=http://192.168.100.1/{script},"
                   f"hostfwd=tcp:127.0.0.1:2201-{address}:22,hostfwd=tcp:127.0.0.1:2202-{LEASED_ADDRESS}:22")
        machine = self.enterContext(subprocess.Popen(
            ["qemu-system-x86_64", *firmware, "-accel", "tcg", "-m", "4096", "-nodefaults", "-display", "none",
             "-serial", "file:console", "-device", "virtio-rng-pci",
             "-drive", "if=none,id=disk,file=disk.qcow2", "-device", f"virtio-blk-pci,drive=disk,serial={serial}",
             "-netdev", network, "-device", f"virtio-net-pci,netdev=net,mac={mac},bootindex=0"], cwd=self.path))
        self.addCleanup(machine.kill)
        deadline = time.monotonic() + BOOT_TIMEOUT
        while "IMAGEGEN-READY" not in self.console() or not self.is_listening():
            self.assertTrue(machine.poll() is None and time.monotonic() < deadline, self.console()[-3000:])
            time.sleep(1)

    def console(self):
        return (self.path / "console").read_text(errors="replace")

    @staticmethod
    def is_listening():
        try:
            with socket.create_connection(("127.0.0.1", 2201), timeout=10) as connection:
                return connection.recv(4) == b"SSH-"
        except OSError:
            return False

    def ssh(self, port, command):
        return subprocess.run(
            ["ssh", "-F", "none", "-i", "key", "-p", str(port), "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=no",
             "-o", "UserKnownHostsFile=known_hosts", "-o", "LogLevel=error", "root@127.0.0.1", command],
            cwd=self.path, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=120, check=False).stdout.strip()

    def assert_boots(self, node, firmware, script, **machine):
        self.type(f"imagegen build {node} --boot-image; mv out/*/{node}/netboot www; rm -r out")
        requests = self.serve(self.path / "www")
        self.start_machine(firmware, script, **machine)
        self.assertEqual([self.ssh(port, "hostname") for port in (2201, 2202)], [node, node])
        self.assertEqual("efi" in self.ssh(2201, "ls /sys/firmware").split(), firmware == UEFI)
        self.assertIn("not armed", self.ssh(2201, "/sbin/imagegen-claim"))
        self.assertIn("IMAGEGEN-FIT yes", self.console())
        files = [script] + [f"images/installer/{name}" for name in ("bzImage", "initrd", "node.cpio")]
        self.assertEqual(set(requests), {("/" + file, 200) for file in files})

    def test_node01_with_uefi(self):
        self.assert_boots("node01", UEFI, "node01.ipxe",
                          mac="52:54:00:00:01:01", address="192.168.100.11", serial="plasma-node01")

    def test_debian_with_bios(self):
        self.assert_boots("debian", BIOS, "mac-52-54-00-00-02-03.ipxe",
                          mac="52:54:00:00:02:03", address="192.168.100.23", serial="debian")
