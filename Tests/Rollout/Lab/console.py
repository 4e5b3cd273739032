"""`access.password-hash` on Debian: from the profile or the store to /etc/shadow, and away again."""

import json
import subprocess

from hosts import DEBIAN
from lab import NODES, LabCase

NODE = "node01"


def hashed(password):
    return subprocess.run(["openssl", "passwd", "-6", "-salt", "planted7f3a", "-stdin"], input=password, text=True,
                          capture_output=True, check=True).stdout.strip()


class Password(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}

    def release(self, setting):
        lab = self.lab
        lab.sequence += 1
        (lab.profiles / "fleet.yaml").write_text(json.dumps({
            "fleet": {"schema": 1, "name": "bare", "imagegen": "0.6.0"},
            "release": {"version": f"0.{lab.sequence}.0", "sequence": lab.sequence, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": "10.77.0.0/24"}},
            "secrets": {"made": {"kind": "password", "per": "node"}} | ({"hash": {"kind": "given"}} if "hash" in str(setting) else {}),
            "defaults": {"target": {"distribution": "debian", "version": DEBIAN},
                         "access": {"password-hash": setting} if setting else {}}}))

    def opens(self, password):
        """Whether PAM takes it for root from an account without privileges."""
        return self.lab.hosts("exec", "--on", NODE, "--", "setpriv", "--reuid=nobody", "su", "--command", "id -u", "root",
                              text=password + "\n", check=False) == "0"

    def opens_ssh(self, password):
        lab = self.lab
        (lab.directory / "typed").write_text(password + "\n")
        asker = lab.program("asker", 'cat "$LAB/typed"')
        return "let in" in lab.run(f"""SSH_ASKPASS={asker} SSH_ASKPASS_REQUIRE=force ssh -F none -o PubkeyAuthentication=no \\
            -o NumberOfPasswordPrompts=1 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@{NODES[NODE]} echo let in""", None)

    def give(self, value):
        (self.lab.directory / "value").write_text(value)
        self.lab.run("imagegen secrets set bare/hash --from $LAB/value")

    def shadow(self):
        return self.lab.on(NODE, "getent shadow root | cut -d : -f 2")

    def test_root_has_the_password_of_the_release_at_the_console_alone_and_then_its_own_again(self):
        lab = self.lab
        # As a provider may leave it.
        lab.on(NODE, """echo root:provided | chpasswd
            printf 'PermitRootLogin yes\\nPasswordAuthentication yes\\n' | cat - /etc/ssh/sshd_config >/tmp/config
            cp /tmp/config /etc/ssh/sshd_config && systemctl restart ssh""")
        provided = self.shadow()
        self.assertTrue(self.opens_ssh("provided"))

        self.release(hashed("written"))
        lab.pin()
        lab.deploy()
        self.assertTrue(self.opens("written"))
        self.assertFalse(self.opens_ssh("written"))
        self.assertEqual(lab.run("grep -rl planted7f3a out $LAB/said-*").split(),
                         [f"out/bare/{NODE}/extra-files/etc/imagegen/secrets/console-password"])
        # An emergency shell comes before the unit.
        lab.on(NODE, "systemctl stop imagegen-console-password")
        self.assertEqual(self.shadow(), hashed("written"))
        lab.power_cycle(NODE)
        lab.wait_until_well()

        self.release({"secret": "hash"})
        self.give(hashed("given"))
        lab.deploy()
        self.assertEqual(self.shadow(), hashed("given"))
        self.give(hashed("next") + "\n")
        lab.deploy("--secrets-only")
        self.assertEqual(self.shadow(), hashed("next"))
        self.give(hashed("two") + "\nnobody:lines")
        self.assertIn("is not a password hash", lab.deploy("--secrets-only", 1))
        self.assertEqual(self.shadow(), hashed("next"))
        self.assertNotIn("planted7f3a", lab.on(NODE, "journalctl -o export; systemctl show imagegen-console-password"))

        self.release({"secret": "made"})
        lab.run("imagegen secrets bare")
        lab.deploy()
        made = lab.project / f"secrets/bare/{NODE}/made"
        first = made.read_text().strip()
        self.assertTrue(self.opens(first))
        lab.run("imagegen secrets replace bare/made")
        lab.deploy("--secrets-only")
        self.assertNotEqual(made.read_text().strip(), first)
        self.assertTrue(self.opens(made.read_text().strip()))

        self.release(None)
        lab.deploy()
        self.assertEqual(self.shadow(), provided)
        self.assertTrue(self.opens_ssh("provided"))
