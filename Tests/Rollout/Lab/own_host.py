"""What is the host's own: its names, kernel settings, packages and sources, and what it answers when it is asked about them.

The packages are made here, and have the scripts and relations of Debian's. The tests build on each other.
"""

import base64

from shop_hosts import OneHost

HOSTS = "127.0.0.1 localhost api.internal\n127.0.1.1 web1.example.org web1\n10.9.9.9 printer"
CLOCK = """service: clock
packages: [clock, helper]
existing-unit: clockd
credentials: {cookie: {secret: db-password, path: /var/lib/clock/cookie}}
validate: [/usr/bin/test, -e, /var/lib/clock/started]
health: {steady: 0s, leader: {command: [/usr/bin/test, -e, /run/leads]}}
"""
# package NAME VERSION FIELDS [UNIT [SCRIPT]], and publish, in a directory that apt reads.
TOOLS = r"""
mkdir -p /srv/own; cd /srv/own
package() {
  rm -rf /tmp/tree; mkdir -p /tmp/tree/{DEBIAN,lib/systemd/system,opt}; touch /tmp/tree/opt/$1
  printf "Package: $1\nVersion: $2\nArchitecture: all\nMaintainer: a@my.example\nDescription: d\n$3\n" >/tmp/tree/DEBIAN/control
  printf '#!/bin/sh\n%s\n' "${5-}" >/tmp/tree/DEBIAN/postinst; chmod 755 /tmp/tree/DEBIAN/postinst
  [ -z "${4-}" ] || printf '[Service]\nExecStartPre=/bin/mkdir -p /var/lib/clock/started\nExecStart=/bin/sleep infinity\n' \
    >/tmp/tree/lib/systemd/system/$4.service
  dpkg-deb --root-owner-group --build /tmp/tree $1.deb >/dev/null
}
publish() {
  for file in *.deb; do
    dpkg-deb --field $file | grep .
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' $file $(stat -c %s $file) $(sha256sum <$file | cut -c 1-64)
  done >Packages
}
"""


class OwnHost(OneHost):
    services = ("clock",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.write("services/clock.yaml", CLOCK)
        cls.stack.edit("fleet.yaml", "somaxconn: 1024", "somaxconn: 2048, net.ipv4.tcp_fin_timeout: 31")
        cls.stack.edit("fleet.yaml", "services: [ssh]", "services: []")
        cls.stack.up()
        cls.stack.on("web1", TOOLS + f"""
            package old-clock 1 '' old-clock; package helper 1 ''; package clock 1 'Depends: clockd'
            package clockd 1 'Conflicts: old-clock' clockd 'mkdir -p /var/lib/clock; cp -n /etc/hostname /var/lib/clock/cookie'
            publish; echo 'deb [trusted=yes] file:/srv/own ./' >/etc/apt/sources.list.d/own.list
            apt-get -qq update; apt-get -qq install old-clock helper; apt-mark auto helper; systemctl start old-clock
            rm -r /var/lib/clock
            echo '{HOSTS}' >/etc/hosts; echo 'net.core.somaxconn = 512' >/etc/sysctl.d/99-local.conf""")

    def status(self, status=0):
        return self.stack.type("imagegen lab status", status)

    def settings(self):
        return self.on("sysctl -n net.core.somaxconn net.ipv4.tcp_fin_timeout").split()

    def test_1_a_conflict_is_named_and_one_line_allows_the_removal(self):
        self.assertSays(self.stack.type("imagegen lab deploy --dry-run", 1), "ND048", "`replaces-packages: [old-clock]`")
        # With lists that do not know the package, only the node finds it.
        self.on("rm /var/lib/apt/lists/*own*")
        self.assertSays(self.stack.deploy(status=1), "Unable to locate package clock", "without removing old-clock")
        self.assertTrue(self.is_installed("old-clock"))
        self.stack.release(("services/clock.yaml", "existing-unit", "replaces-packages: [old-clock]\nexisting-unit"))
        said = self.stack.deploy(status=1)
        self.assertSays(said, "removes old-clock", "precedence over net.core.somaxconn in /etc/sysctl.d/99-local.conf", "RO100")
        self.assertEqual(self.on("systemctl is-active old-clock"), "active")
        self.stack.follow(said, "--skip RO100")
        self.assertFalse(self.is_installed("old-clock"))
        self.assertEqual(self.on("systemctl is-active old-clock clockd").split(), ["inactive", "active"])

    def test_2_names_settings_and_marks_hold_after_a_boot(self):
        self.stack.type("imagegen lab off web1; imagegen lab on web1")
        self.on("systemctl is-system-running --wait", None)
        self.assertEqual(self.on("hostname -f"), "web1.example.org")
        self.assertEqual(self.on("for name in api.internal printer web1; do getent ahostsv4 $name | cut -d ' ' -f 1 | uniq; done").split(),
                         ["127.0.0.1", "10.9.9.9", "10.77.0.11"])
        self.assertEqual(self.settings(), ["2048", "31"])
        self.assertNotIn("helper", self.on("apt-get -s autoremove"))
        self.assertIn('"clockd$"', self.on("apt-config dump Unattended-Upgrade::Package-Blacklist"))

    def test_3_status_warns_of_lost_settings_and_of_a_service_without_a_leader(self):
        self.assertSays(self.stack.type("imagegen lab restart clock --dry-run"), "RO122")
        self.on("sysctl -q net.core.somaxconn=100; echo net.ipv4.tcp_fin_timeout=5 >/etc/sysctl.d/zzz.conf")
        said = self.status()
        self.assertSays(said, "no leader among web1", "somaxconn is 100, not 2048", "zzz.conf sets net.ipv4.tcp_fin_timeout to 5")
        self.stack.follow(said, "sysctl")
        self.on("rm /etc/sysctl.d/zzz.conf; touch /run/leads")
        self.assertNotIn("warning", self.status())

    def test_4_upgrade_says_what_it_did_and_fails_without_lists(self):
        upgrade, process = "imagegen lab upgrade shop --yes", self.process("web1", "clockd")
        self.on(TOOLS + """package clockd 2 '' clockd; package helper 2 ''; package clock 2 'Conflicts: helper'; publish
            apt-mark hold helper; echo 'deb http://127.0.0.1:9/debian stable main' >/etc/apt/sources.list.d/down.list""")
        self.assertSays(self.stack.type(upgrade, 1), "ND048", "127.0.0.1:9")
        self.on("rm /etc/apt/sources.list.d/down.list")
        said = self.stack.type(upgrade)
        self.assertSays(said, "has upgraded clockd 1 -> 2", "kept back helper 1 -> 2 (held)", "kept back clock 1 -> 2",
                        "1 node upgraded, with 2 packages kept back")
        self.assertNotEqual(self.process("web1", "clockd"), process)
        self.assertSays(self.stack.type(upgrade), "no package changed on 1 node")
        self.stack.follow(said, "unhold")
        self.assertEqual(self.on("apt-mark showhold"), "")

    def test_5_a_node_that_cannot_be_read_is_an_error_that_deploy_mends(self):
        process = self.process("web1", "clockd")
        self.on("cp /bin/false /tmp/false; mv /tmp/false /usr/local/bin/imagegen-install")
        said = self.status(1)
        self.assertSays(said, "RO121", "web1 cannot be read")
        self.assertEqual(self.stack.type("imagegen lab run web1 -c 'echo in'"), "in\n")
        self.assertSays(self.stack.follow(self.stack.follow(said, "deploy"), "--yes"), "no service restarts")
        self.assertEqual(self.process("web1", "clockd"), process)

        self.on("echo {} >/etc/imagegen/current/manifest.json")
        self.stack.release()
        self.assertSays(self.stack.deploy(status=1), "RO121", "damaged")
        self.assertNotIn("first start", self.stack.follow(self.stack.follow(self.status(1), "--skip ND041"), "--yes"))
        self.assertNotIn("warning", self.status())

    def test_6_a_release_may_not_leave_a_daemon_of_the_host_dead(self):
        self.on("""printf '[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target' >/etc/systemd/system/own.service
            systemctl enable -q --now own""")
        line = "unit: {Unit: {Conflicts: own.service}}\n"
        self.stack.release(("services/clock.yaml", "health:", line + "health:"))
        self.assertSays(self.stack.deploy(status=1), "own.service ran before, and no longer does")
        self.assertEqual(self.on("systemctl is-active own"), "active")
        self.stack.edit("services/clock.yaml", line, "")

    def test_7_validation_is_not_waived_for_a_service_that_runs(self):
        self.stack.release(("services/clock.yaml", "clock/started", "nowhere"))
        self.assertSays(self.stack.deploy("--skip RO100", 1), "RO100", "clock refuses it")
        self.stack.edit("services/clock.yaml", "nowhere", "clock/started")

    def test_8_a_source_that_a_package_adds_is_named_before_the_switch(self):
        before, keys = self.release_of("web1"), self.stack.directory / "keys"
        gpg = f"gpg --homedir {keys} --batch --quiet"
        self.addCleanup(self.stack.type, f"gpgconf --homedir {keys} --kill all")
        self.stack.type(f"""mkdir -m 700 {keys}; {gpg} --passphrase '' --quick-generate-key a@my.example ed25519 sign never
            {gpg} --armor --export >{self.stack.profiles}/vendor.asc
            printf 'Date: %s\\nSHA256:\\n %s 0 Packages\\n' "$(date -Ru)" $(sha256sum </dev/null | cut -c 1-64) | {gpg} --clearsign >{keys}/InRelease""")
        self.on(TOOLS + f"""mkdir /srv/vendor; touch /srv/vendor/Packages
            echo {base64.b64encode((keys / "InRelease").read_bytes()).decode()} | base64 -d >/srv/vendor/InRelease
            package vendor 1 '' '' 'echo "deb [signed-by=/etc/vendor.gpg] file:/srv/vendor ./" >/etc/apt/sources.list.d/vendor.list'; publish""")
        source = 'repositories: {vendor: {url: "file:/srv/vendor", suite: ./, key: vendor.asc}}\n'
        self.stack.release(("fleet.yaml", "secrets:", source + "secrets:"), ("services/clock.yaml", "helper]", "helper, vendor]"))
        for _ in range(2):
            said = self.stack.deploy(status=1)
            self.assertSays(said, "ND048", "/etc/apt/sources.list.d/vendor.list conflicts with a repository")
        self.assertEqual(self.release_of("web1"), before)
        self.on("rm /etc/apt/sources.list.d/vendor.list")
        self.stack.follow(said)
        self.on("apt-get -qq update")

    def test_9_the_host_gets_back_what_a_release_no_longer_names(self):
        self.write("services/clock.yaml", "service: clock\npackages: [clock]\n")
        self.stack.release(("fleet.yaml", "  sysctl:", "  # sysctl:"), ("fleet.yaml", "/24}", "/24, names: dns}"))
        self.assertSays(self.stack.deploy(), "returns to the host's own net.core.somaxconn = 512")
        self.assertEqual(self.settings(), ["512", "60"])
        self.assertEqual(self.on("cat /etc/hosts"), HOSTS)
        self.assertEqual(self.on("apt-mark showauto helper"), "helper")
        self.assertEqual(self.on("find /etc/sysctl.d /etc/apt/apt.conf.d -name '*imagegen*'"), "")
        self.stack.roll_back()
        self.assertEqual(self.settings(), ["2048", "31"])
        self.assertEqual(self.on("apt-mark showauto helper"), "")

        greeting = self.on("cat /etc/issue.net")
        self.write("services/clock.yaml", "service: clock\npackages: [clock]\nprogram: {main: {path: /bin/false}}\ncommand: [{program: main}]\n"
                                          "start: {restart: 'no'}\nfiles: {greeting: {path: /etc/issue.net, text: ours}}\n")
        self.stack.release()
        self.assertSays(self.stack.deploy(status=1), "RO020")
        self.assertEqual(self.on("cat /etc/issue.net"), greeting)
