"""Secrets in variables and given certificates, from the store to processes under a real systemd."""

import base64
import json
import urllib.parse

import nixos_hosts
from hosts import DEBIAN, EQUIPPED, INPUTS
from lab import NODES, LabCase, eventually

NODE = "node01"
# The mark survives every quoting and encoding, so a search for it finds the value in any form.
MARK = "planted7f3a"
PLANTED = f""" {MARK} "double" 'single' $HOME ${{HOME}} `id` %n 100% \\n \\\n#é€;\t\r\n@[^_`{{~/:Zz09\\\n\n"""
SLEEPER = {"program": {"sh": {"path": "/bin/sh"}}, "command": ["/bin/sh", "-c", "sleep infinity"]}


def variables(encoded):
    return dict(entry.split("=", 1) for entry in base64.b64decode(encoded).decode().split("\0") if entry)


class ValuesCase(LabCase):
    """One node, and an encrypted store."""

    example, nodes = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}
    unit = "app"

    @classmethod
    def write(cls, defaults):
        lab = cls.lab
        (lab.profiles / "fleet.yaml").write_text(f"""fleet: {{schema: 1, name: bare, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.77.0.0/24}}}}
secrets:
  mail: {{kind: given}}
  db: {{kind: password, per: node}}
  site: {{kind: given-certificate, names: [shop.example.org, "*.shop.example.org", 192.0.2.1]}}
defaults: {json.dumps(defaults)}
{INPUTS if "nixos" in defaults["target"] else ""}""")
        app = {
            "unit-name": cls.unit, "user": "app",
            "credentials": {"mail": {"secret": "mail"}, "db": {"secret": "db"}, "site": {"certificate": "site"}},
            "environment": {"TOKEN": {"secret-value": "mail"}, "SHADOWED": {"secret-value": "db"}, "OWN": "plain",
                            "URL": {"secret-value": "mail", "as": "smtp://app:{value}@mail/$x"},
                            "TLS_CERT": {"certificate": "site"}, "TLS_KEY": {"key": "site"}},
            "environment-file": {"path": "/etc/app/env", "entries": {"PASSWORD": {"secret-value": "db"}}},
            "tasks": {"show": {"script": "env -0 | base64 >/tmp/variables; cat /proc/[0-9]*/cmdline >/tmp/commands || :",
                               "when": "before-update",
                               "environment": {"SHADOWED": "plain", "OWN": {"secret-value": "mail", "as": "<{value}>"}}}}}
        other = {"credentials": {"db": {"secret": "db"}}, "environment": {"PASSWORD": {"secret-value": "db"}}}
        (lab.profiles / "services").mkdir()
        for name, service in {"app": app, "other": other}.items():
            (lab.profiles / f"services/{name}.yaml").write_text(json.dumps({"service": name, **SLEEPER, **service}))
        lab.environment["IMAGEGEN_IDENTITY"] = str(lab.directory / "operator")
        cls.supply(PLANTED)
        lab.run("""new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 90'
            $new -subj /CN=foreign -keyout $LAB/ca.key -out $LAB/ca.crt
            $new -subj /CN=shop -keyout $LAB/site.key -CA $LAB/ca.crt -CAkey $LAB/ca.key -addext basicConstraints=CA:FALSE \\
                -addext 'subjectAltName=DNS:shop.example.org,DNS:*.shop.example.org,IP:192.0.2.1' | cat - $LAB/ca.crt >$LAB/site.crt
            imagegen secrets set bare/site --from $LAB/site.crt --from $LAB/site.key""")
        cls.password = (lab.project / f"secrets/bare/{NODE}/db").read_text().removesuffix("\n")
        lab.run("imagegen operators add laptop $LAB/operator.pub")

    @classmethod
    def supply(cls, value):
        cls.value = value
        (cls.lab.directory / "value").write_bytes(value.encode())
        cls.lab.run("imagegen secrets set bare/mail --from $LAB/value")

    def process(self, unit=None):
        return "/proc/" + self.lab.on(NODE, f"systemctl show -P MainPID {unit or self.unit}")

    def environment(self):
        return variables(self.lab.on(NODE, f"base64 {self.process()}/environ", check=False))

    def assert_arrived(self):
        """In the service, in its task and in `exec`."""
        shared = {"TOKEN": self.value, "PASSWORD": self.password,
                  "URL": f"smtp://app:{urllib.parse.quote(self.value, safe='')}@mail/$x"}
        self.lab.run(f"IMAGEGEN_IDENTITY= imagegen run {NODE} app.show")
        console = self.lab.run("IMAGEGEN_IDENTITY= imagegen exec app -- 'env -0 | base64'")
        for found, own in [(self.environment(), {"SHADOWED": self.password, "OWN": "plain"}),
                           (variables(console), {"SHADOWED": self.password, "OWN": "plain"}),
                           (variables(self.lab.on(NODE, "cat /tmp/variables")), {"SHADOWED": "plain", "OWN": f"<{self.value}>"})]:
            self.assertEqual({name: found.get(name) for name in shared | own}, shared | own)

    def assert_hidden(self, *directories):
        """From the project, all that imagegen has said, and what the node shows or logs."""
        lab = self.lab
        lab.run(f"grep -rl {MARK} . $LAB/said-*", 1)
        shown = lab.on(NODE, f"journalctl -o export; systemctl cat {self.unit}; systemctl show {self.unit}; cat /tmp/commands")
        for sign in ("MESSAGE=", "EnvironmentFiles=", "app.show"):
            self.assertIn(sign, shown)
        self.assertNotIn(MARK, shown)
        holders = lab.on(NODE, f"grep -rl {MARK} {' '.join(directories)} | xargs stat -c '%a %U'")
        self.assertEqual(set(holders.splitlines()), {"600 root"})

    def renew(self):
        self.supply("next " + self.value)
        self.lab.run("imagegen diff bare; imagegen deploy bare --secrets-only --dry-run; imagegen deploy bare --format json --dry-run")
        self.lab.deploy("--secrets-only")
        self.assert_arrived()


class Debian(ValuesCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.write({"target": {"distribution": "debian", "version": DEBIAN}, "services": ["app", "other"]})
        cls.lab.pin()
        cls.lab.deploy()

    def test_a_value_arrives_unchanged_and_a_new_one_restarts_its_readers_alone(self):
        self.assert_arrived()
        other = self.process("other")
        self.renew()
        self.assertEqual(self.process("other"), other)
        self.assert_hidden("/etc", "/var/lib/imagegen", "/var/log")

    def test_a_certificate_of_another_ca_arrives_with_its_chain_and_key(self):
        found = self.environment()
        for variable, file in {"TLS_CERT": "site.crt", "TLS_KEY": "site.key"}.items():
            self.assertEqual(self.lab.on(NODE, f"cat {self.process()}/root{found[variable]}"),
                             (self.lab.directory / file).read_text().strip())

    def test_the_text_around_a_secret_goes_back_with_its_release(self):
        self.lab.next_version()
        self.lab.edit("services/app.yaml", "@mail", "@elsewhere")
        self.lab.deploy()
        self.assertIn("@elsewhere", self.environment()["URL"])
        self.lab.roll_back()
        self.assertIn("@mail", self.environment()["URL"])


class NixOS(ValuesCase):
    """With the stand-ins of nixos_hosts.py, and one for nixos-anywhere that copies the files it is given."""

    packages = EQUIPPED

    def install(self):
        lab = self.lab
        lab.on(NODE, """rm /etc/os-release; printf 'ID=nixos\\nVARIANT_ID=installer\\n' >/etc/os-release
            rm -f /usr/bin/lsblk; printf '#!/bin/sh\\necho one\\n' >/usr/bin/lsblk; chmod +x /usr/bin/lsblk""")
        lab.program("nixos-anywhere", f"""set -e; while [ "$1" != --extra-files ]; do shift; done
            echo "$2" >$LAB/lent; cp -a "$2/." $LAB/extra-files; cp "$5" $LAB/passphrase
            cp -r "$2/." {lab.hosts.root(NODE)}""")
        lab.run(f'umask 077; "$IMAGEGEN" install {NODE} --yes --wipe one --pin {NODE}={lab.fingerprint(NODE)}')
        self.assertEqual((lab.directory / "passphrase").read_text(), self.password + "\n")
        lab.run(f"""[ ! -e "$(dirname "$(cat $LAB/lent)")" ]; imagegen build bare --extra-files --out $LAB/plain
            list() {{ cd $1 && find . -printf '%p %m %s\\n' | sort; }}
            diff <(list $LAB/extra-files) <(list $LAB/plain/bare/{NODE}/extra-files)""")
        nixos_hosts.install(lab, "out/bare/flake")
        eventually(lambda: "TOKEN" in self.environment())

    def test_a_value_arrives_by_installation_and_update_and_is_in_no_store_path(self):
        lab = self.lab
        firmware = lab.on(NODE, "[ -d /sys/firmware/efi ] && echo uefi || echo bios")
        self.write({"target": {"nixos": "25.11"}, "services": ["app"], "mac": "52:54:00:00:00:01",
                    "access": {"authorized-keys": [(lab.directory / "operator.pub").read_text().strip()]},
                    "disk": {"layout": "lvm", "device": "/dev/disk/by-id/virtio-one", "serial": "one", "size": "100GiB",
                             "firmware": firmware, "volumes": {"root": "rest"}, "encryption": {"secret": "db"}}})
        nixos_hosts.provide_nix(lab)
        self.install()
        self.assert_arrived()
        lab.deploy()
        self.renew()
        self.assert_hidden("/etc", "/nix/store", "/var/log")
        lab.run(f"grep -rl {MARK} $LAB/nix/nix/store", 1)
