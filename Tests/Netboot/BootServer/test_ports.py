"""`--http-port` with the real nginx."""

import json
import os
import re
import time
import urllib.request

from booting import DISK
from office import mac
from site_network import SERVER, SiteCase


class Ports(SiteCase):
    def setUp(self):
        super().setUp()
        self.write_node("n1", {"lan": {"mac": mac(1), "addresses": {"lan": "10.9.0.11"}}})

    def get(self, url):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as answer:
            return answer.read().decode()

    def open_ports(self):
        return sorted(map(int, re.findall(r":(\d+) ", self.office.run("ss --no-header --tcp --listening --numeric"))))

    def listening_ports(self):
        with self.nginx():
            return self.open_ports()

    def manifest_version(self):
        return json.loads((self.office.root / "current/manifest.json").read_text())["version"]

    def test_every_request_and_report_goes_to_the_new_port(self):
        for mode in "own", "proxy", "external":
            self.imagegen(f"publish --all --server {SERVER} --dhcp {mode} --http-port 8080")
            self.assertEqual(self.listening_ports(), [8080])
            first = re.search(r"chain .*(http:\S+)", (self.office.root / "current/tftp/autoexec.ipxe").read_text())[1]
            with self.nginx():
                self.assertIn("IMAGEGEN-DISPATCH", self.get(re.sub(r"\$\{.*\}", SERVER, first)))
            self.assertEqual(self.served()[mac(1)].words["imagegen.server"], f"{SERVER}:8080")
            self.office.run("imagegen lint pxe; imagegen simulate --netboot --from pxe n1")

    def test_uefi_http_boot_uses_the_port_of_server_if_it_has_one(self):
        for server, port in (SERVER, 8080), (f"{SERVER}:8443", 8443):
            self.imagegen(f"publish --all --server {server} --http-port 8080")
            self.assertIn(f"http://{SERVER}:{port}/current/tftp/", self.served().dhcp)
            self.assertEqual(self.served()[mac(1)].words["imagegen.server"], f"{SERVER}:8080")

    def test_the_warning_about_a_port_in_server_names_where_reports_go(self):
        said = self.imagegen(f"publish --all --dhcp none --server {SERVER}:8080")
        self.assertEqual(self.served()[mac(1)].words["imagegen.server"], f"{SERVER}:8080")
        self.assertIn("the boot image reports to port 8080", said)
        self.assertNotIn("warning", self.imagegen("publish --all " + self.offered(said, r"--server \S+ --http-port \d+")))
        self.assertEqual(self.listening_ports(), [8080])

    def test_a_machine_that_was_armed_before_the_move_still_reports(self):
        self.imagegen(f"publish --all --server {SERVER}")
        self.imagegen("boot arm n1 --yes")
        nonce = self.served()[mac(1)].nonce
        self.assertEqual(self.manifest_version(), 3)
        self.assertIn("also listens on port 80 for rack/n1", self.imagegen("publish --all --http-port 8080"))
        self.imagegen("publish --all")
        with self.nginx():
            self.get(f"http://{SERVER}/report/n1/installed?nonce={nonce}")
        self.imagegen("boot reports access.log")
        self.assert_boots(DISK)
        # The machine restarts only when it has read that at its old port.
        self.assertEqual(self.listening_ports(), [80, 8080])
        self.imagegen("publish --all")
        self.assertEqual(self.listening_ports(), [8080])

    def test_a_rollback_keeps_the_port_of_an_armed_machine(self):
        self.imagegen(f"publish --all --server {SERVER}")
        self.imagegen("boot arm n1 --yes --http-port 8080")
        self.imagegen("boot rollback 1")
        self.assertEqual(self.listening_ports(), [80, 8080])

    def test_serve_follows_a_new_port_and_its_rollback(self):
        def await_ports(ports):
            deadline = time.monotonic() + 60
            while self.open_ports() != ports and time.monotonic() < deadline:
                time.sleep(0.05)
            self.assertEqual(self.open_ports(), ports)

        self.imagegen(f"publish --all --server {SERVER} --http-port 8080")
        with self.daemon([os.environ["IMAGEGEN"], "serve", "--from", "pxe", "--interface", "card0", "--logs", "served"], "serving"):
            self.imagegen("publish --all --http-port 9090")
            await_ports([9090])
            said = self.imagegen("boot rollback")
            await_ports([8080])
            self.assertIn("IMAGEGEN-DISPATCH", self.get(f"http://{SERVER}:8080/current/http/boot.ipxe"))
        self.assertIn("reload nginx", said)
        self.assertIn("still ask port 9090", said)

    def test_a_unified_image_reports_to_the_port_that_it_was_made_for(self):
        self.use_debian()
        self.office.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout db.key -out db.crt")
        signing = "--sign-key db.key --sign-cert db.crt"
        self.imagegen(f"publish --all --server {SERVER} --uki {signing}")
        self.imagegen("publish --all --http-port 8080")
        self.assertEqual(self.listening_ports(), [80, 8080])
        self.imagegen(f"publish --all {signing}")
        self.assertEqual(self.listening_ports(), [8080])
        self.assertIn(f"imagegen.server={SERVER}:8080".encode(), (self.office.root / "current/efi/rack-n1.efi").read_bytes())
