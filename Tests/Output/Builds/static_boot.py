"""Machines in QEMU boot from their netboot directories behind a plain web server, and accept the profile's ssh key.

Run this in a network namespace of its own. QEMU's DHCP server names the script, and leases another address than the profile's.
"""

import functools
import http.server
import os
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

    def start_machine(self, options, network, ssh_endpoint, mac, serial):
        self.type("qemu-img create -q -f qcow2 disk.qcow2 100G; touch console")
        machine = self.enterContext(subprocess.Popen(
            ["qemu-system-x86_64", *options, "-accel", os.environ.get("VM_ACCEL", "tcg"), "-m", "4096", "-nodefaults", "-display", "none",
             "-serial", "file:console", "-device", "virtio-rng-pci",
             "-drive", "if=none,id=disk,file=disk.qcow2", "-device", f"virtio-blk-pci,drive=disk,serial={serial}",
             "-netdev", network, "-device", f"virtio-net-pci,netdev=net,mac={mac},bootindex=1"], cwd=self.path))
        self.addCleanup(machine.kill)
        deadline = time.monotonic() + BOOT_TIMEOUT
        while "IMAGEGEN-READY" not in self.console() or not self.is_listening(ssh_endpoint):
            self.assertTrue(machine.poll() is None and time.monotonic() < deadline, self.console()[-3000:])
            time.sleep(1)

    def console(self):
        return (self.path / "console").read_text(errors="replace")

    @staticmethod
    def is_listening(endpoint):
        try:
            with socket.create_connection(endpoint, timeout=10) as connection:
                return connection.recv(4) == b"SSH-"
        except OSError:
            return False

    def ssh(self, port, command, host="127.0.0.1"):
        return subprocess.run(
            ["ssh", "-F", "none", "-i", "key", "-p", str(port), "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=no",
             "-o", "UserKnownHostsFile=known_hosts", "-o", "LogLevel=error", f"root@{host}", command],
            cwd=self.path, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=120, check=False).stdout.strip()

    def assert_boots(self, node, firmware, script, address, **machine):
        self.type(f"imagegen build {node} --boot-image; mv out/*/{node}/netboot www; rm -r out")
        requests = self.serve(self.path / "www")
        network = (f"user,id=net,net=192.168.100.0/24,host=192.168.100.1,dhcpstart={LEASED_ADDRESS},"
                   f"bootfile=http://192.168.100.1/{script},"
                   f"hostfwd=tcp:127.0.0.1:2201-{address}:22,hostfwd=tcp:127.0.0.1:2202-{LEASED_ADDRESS}:22")
        self.start_machine(firmware, network, ("127.0.0.1", 2201), **machine)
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

    def test_another_loader_with_bios_and_without_dhcp(self):
        directory = self.out / "node01/netboot"
        self.type(f"imagegen build node01 --boot-image; cat {directory}/images/installer/{{initrd,node.cpio}} >initrd")
        subprocess.run("ip tuntap add tap0 mode tap && ip address add 192.168.100.1/24 dev tap0 && ip link set tap0 up",
                       shell=True, check=True)
        self.addCleanup(subprocess.run, ["ip", "link", "delete", "tap0"], check=True)
        options = [*BIOS, "-kernel", directory / "images/installer/bzImage", "-initrd", "initrd",
                   "-append", (directory / "cmdline").read_text().strip()]
        self.start_machine(options, "tap,id=net,ifname=tap0,script=no,downscript=no", ("192.168.100.11", 22),
                           mac="52:54:00:00:01:01", serial="plasma-node01")
        self.assertEqual(self.ssh(22, "hostname", host="192.168.100.11"), "node01")
