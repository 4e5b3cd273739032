"""What `init --domain` writes and refuses. Tests/Rollout/Lab/domains.py serves with it."""

import re
import shlex

from shop import FILES, ShopCase

INIT = "imagegen init --domain shop.my.example"
SERVICE, NODE = "profiles/shop/services/shop.yaml", "profiles/shop/nodes/web1.yaml"


class Domains(ShopCase):
    def setUp(self):
        super().setUp()
        self.write(SERVICE, FILES[SERVICE] + "ports: {api: {tcp: 8000, from: [clients]}}\nhealth: {ready: {http: api}}\n")
        self.user.run("chmod +x server.py")
        self.user.commit()

    def assert_refused(self, line, status, words):
        before = self.user.run("git status --porcelain")
        self.assertIn(words, self.user.run(line + " 2>&1", status))
        self.assertEqual(self.user.run("git status --porcelain"), before)

    def test_a_name_for_which_no_authority_signs_is_refused(self):
        names = {"not a DNS name": ["https://my.example", "my.example:443", "my.example.", "a.example b.example", "a.example\n", "{$A}.example",
                                    "192.0.2.1", "::1", "a_b.example"],
                 "wildcard": ["*.my.example"], "xn--": ["bücher.example"], "private": ["shop", "shop.local", "shop.localhost"]}
        for words, values in names.items():
            for name in values:
                self.assert_refused(f"imagegen init --domain {shlex.quote(name)}", 2, words)

    def test_what_caddy_cannot_serve_is_refused(self):
        for edit, options, status, words in (
            ("true", "profiles/new --app server.py --port 80", 2, "Caddy needs port 80"),
            ("true", "profiles/caddy --app server.py --port 8000", 2, "both be the service"),
            ("true", "profiles/new --app server.py", 2, "add --port"),
            ("true", "--port 9", 1, "shop on port 8000"),
            ("true", "--backup", 1, "`state`"),
            (f"sed -i /health/d {SERVICE}", "", 1, "--port"),
            (f"sed -i s/8000/443/ {SERVICE}", "", 1, "Caddy needs port 443"),
            (f"sed -i 's/debian/ubuntu/; s/12/22.04/' {NODE}", "", 1, "since 24.04"),
            (f"sed 's/web1/web2/; s/0.11/0.12/' {NODE} >profiles/shop/nodes/web2.yaml", "", 1, "given-certificate"),
        ):
            self.user.run(f"git checkout -q .; {edit}")
            self.assert_refused(f"{INIT} {options}", status, words)

    def test_a_fleet_gets_both_services_and_no_edit(self):
        self.user.run(f"sed -i 's/^health.*/state: {{data: 1GiB}}/' {SERVICE}")
        self.user.commit()
        said = self.user.run("imagegen init --domain Shop.My.Example --backup --port 8000 2>&1")
        self.assertEqual(self.user.run("git status --porcelain"), "?? profiles/shop/services/backup.yaml\n?? profiles/shop/services/caddy.yaml\n")
        self.write("profiles/shop/fleet.yaml", FILES["profiles/shop/fleet.yaml"] + "\n".join(["secrets:", *re.findall("  backup-.*", said)]))
        self.write(NODE, FILES[NODE].replace("[shop]", "[shop, caddy, backup]") + re.search("`(firewall: true)`", said)[1])
        self.user.commit()
        self.assertRegex(self.content("etc/caddy/Caddyfile"), r"shop.my.example {\s+reverse_proxy 127.0.0.1:8000")
        self.assert_refused(INIT, 1, "already has a service")

    def test_each_kind_of_app_passes_the_check(self):
        self.write("Dockerfile", "FROM scratch\n")
        self.write("static/index.html", "one")
        for app in "Dockerfile --port 8000", "server.py --port 8000 --backup", "static":
            self.user.run(f"rm -r profiles; git add -A; {INIT} profiles/shop --app {app}")
            self.user.commit()
            self.assertNotRegex(self.user.run("imagegen check 2>&1"), r"warning\[(?!FL087)")
            self.assertNotRegex(self.user.run(f"cat {SERVICE}"), r"\[clients\]|nginx")
