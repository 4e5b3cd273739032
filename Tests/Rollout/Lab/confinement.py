"""systemd and nftables judge what a root service, an existing account and a stranger can do."""

import re

from lab import LabCase

# It tries each way out whenever it is asked to, and reports that it is ready.
AGENT = """service: agent
user: root
program: {sh: {path: /usr/bin/sh}}
runtime-directory: agent
start: {type: notify}
unit: {Service: {NotifyAccess: all}}
health: {steady: 0s}
command: [{program: sh}, {file: script}]
files:
 script:
  path: /etc/agent/script
  text: |
    getent passwd root >/run/agent/account; systemd-notify --ready
    while sleep 0.1; do
      [ -e /run/agent/try ] || continue
      touch /run/systemd/system/marker /run/marker /etc/systemd/system/marker
      systemd-run touch /etc/marker
      systemctl start --no-block marker.service
      busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager StartUnit ss marker.service fail
      mv /run/agent/try /run/agent/tried
    done
"""
MARKERS = "ls -d /run/systemd/system/marker /run/marker /etc/systemd/system/marker /etc/marker /etc/unit-marker 2>/dev/null || true"
SERVER = """service: cache
program: {socket: {path: /usr/bin/systemd-socket-activate}}
command: [{program: socket}, --accept, --inetd, --listen, "0.0.0.0:6379", echo, hello]
ports: {data: {tcp: 6379, from: [peers]}}
health: {steady: 0s}
"""


class Confinement(LabCase):
    example, fleet, nodes = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11", "web2": "10.77.0.12"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.edit("nodes/web2.yaml", "services: .*", "")
        cls.lab.edit("nodes/web1.yaml", "services: .*", "services: []")
        cls.lab.pin()

    def deploy(self, name, text):
        (self.lab.profiles / f"services/{name}.yaml").write_text(text)
        self.lab.edit("nodes/web1.yaml", "services: .*", f"services: [{name}]")
        self.lab.next_version()
        return self.lab.run("imagegen deploy web1 --yes --start-empty")

    def escapes(self):
        self.lab.on("web1", "rm -f /run/agent/tried; touch /run/agent/try; timeout 60 sh -c 'until [ -e /run/agent/tried ]; do sleep 0.1; done'")
        return self.lab.on("web1", "sleep 1; " + MARKERS).split()

    def test_root_stays_in_its_sandbox_until_an_exception_lets_it_out(self):
        self.lab.on("web1", "printf '[Service]\\nExecStart=touch /etc/unit-marker\\n' >/etc/systemd/system/marker.service")
        for preset in "network-daemon", "application":
            self.deploy("agent", AGENT + f"sandbox: {{preset: {preset}, except: {{ReadOnlyPaths: {{value: /srv, reason: a test}}}}}}")
            self.assertEqual(self.escapes(), [])
        self.assertIn("root", self.lab.on("web1", "cat /run/agent/account"))
        # systemd makes its socket anew when it is upgraded.
        self.lab.on("web1", "systemctl daemon-reexec")
        self.assertEqual(self.escapes(), [])
        self.deploy("agent", AGENT + "sandbox: {except: {TemporaryFileSystem-: {value: /run/systemd, reason: starts units}}}")
        self.assertEqual(self.escapes(), ["/etc/marker", "/etc/unit-marker"])

    def test_a_first_boot_step_stays_in_its_sandbox(self):
        self.lab.edit("fleet.yaml", "cluster-health: false", "cluster-health: true")
        self.addCleanup(self.lab.edit, "fleet.yaml", "cluster-health: true", "cluster-health: false")
        self.deploy("cache", SERVER.replace("[peers]", "[clients]").replace("{steady", "{ready: {tcp: data}, steady"))
        said = self.lab.on("web1", """cd /etc/systemd/system; systemctl restart cluster-health-check
            sed 's,^ExecStart=.*,ExecStart=sh -c "touch /run/systemd/system/step; systemd-run touch /etc/step; true",' \\
              cluster-health-check.service >probe.service
            systemctl start probe; sleep 1; ls /run/systemd/system/step /etc/step 2>&1 || true""")
        self.assertEqual(said.count("No such file"), 2, said)

    def test_an_existing_account_keeps_its_primary_group(self):
        self.lab.on("web1", """groupadd --system radio; useradd --system --gid radio radio2
            install -g radio -m 640 /etc/hostname /etc/radio.conf""")
        self.deploy("radio", "service: radio\nuser: radio2\nprogram: {sh: {path: /usr/bin/sh}}\nstate: {data: 1MiB}\nhealth: {steady: 1s}\n"
                    "command: [{program: sh}, -ec, 'cp /etc/radio.conf /var/lib/radio; exec sleep infinity']\n")
        self.assertEqual(self.lab.on("web1", "stat -c %G /var/lib/radio /var/lib/radio/radio.conf").split(), ["radio", "radio"])

    def test_the_firewall_admits_a_peer_and_refuses_a_stranger(self):
        lab = self.lab
        lab.edit("fleet.yaml", r"lan: .*", "lan: {}")
        self.addCleanup(lab.edit, "fleet.yaml", r"lan: .*", "lan: {cidr: 10.77.0.0/24}")
        (lab.profiles / "services/cache.yaml").write_text(SERVER)
        lab.edit("nodes/web1.yaml", "services: .*", "services: [cache]")
        edit = re.search("`(firewall: true)`", lab.run("imagegen check", 1))[1]
        lab.edit("nodes/web1.yaml", "addresses: .*", "addresses: {lan: [10.77.0.11, dhcp]}\n" + edit)
        self.deploy("cache", SERVER)
        ask = "timeout 3 bash -c 'cat </dev/tcp/10.77.0.11/6379' || echo refused"
        self.assertEqual((lab.on("web2", ask).strip(), lab.run(ask).strip()), ("hello", "refused"))

    def test_restore_starts_no_node_empty_unasked(self):
        lab = self.lab
        (lab.profiles / "services/store.yaml").write_text(
            "service: store\nprogram: {sleep: {path: /usr/bin/sleep}}\ncommand: [{program: sleep}, infinity]\nuser: store\n"
            "state: {data: 1MiB}\nhealth: {steady: 0s}\n")
        (lab.profiles / "services/backup.yaml").write_text("service: backup\ntasks: {back: {when: restore, script: 'touch \"$1/a\"'}}\n")
        lab.edit("nodes/web1.yaml", "services: .*", "services: [store]")
        lab.edit("nodes/web2.yaml", "addresses:", "services: [store, backup]\naddresses:")
        lab.next_version()
        said = lab.deploy("--restore", 1)
        self.assertIn("web1 has no restore task, so /var/lib/store would start empty", said)
        lab.follow(said, "--without")
        lab.run(re.search("`(imagegen [^`]*--start-empty[^`]*)`", said)[1] + " --yes")
        lab.on("web2", "test -e /var/lib/store/a")


class Debian12(Confinement):
    debian = "12"
