"""Each refusal and warning in ../promises.toml gets the same answer on Debian and on NixOS, or the one that its row explains."""

import re
import tomllib

import nixos
from hosts import EQUIPPED, INPUTS
from lab import HERE, LabCase, eventually

TABLE = tomllib.loads((HERE.parent / "promises.toml").read_text())
FUNCTIONS = r"""cd profiles/shop
release() {
  number=$(($(cat $LAB/sequence) + 1)); echo $number >$LAB/sequence
  sed -i "s/version: [0-9.]*, sequence: [0-9]*/version: 0.$number.0, sequence: $number/" fleet.yaml
  sed -i "s/RELEASE: .*/RELEASE: '$number'/" services/app.yaml
}
commit() { git add -A; git commit -qm change; }
ship() { release; commit; imagegen deploy shop --yes; }
add() { echo "$1" >>services/app.yaml; }
"""


class Promises:
    """The rows of a table share their hosts, and follow each other."""

    example, fleet, packages, offered = "Tests/Rollout/Lab/fleets/promises", "shop", EQUIPPED, ("nftables",)
    is_nixos, table, nodes = False, "single", {"one": "10.77.0.11"}

    def __init_subclass__(cls):
        for number, row in enumerate(TABLE[cls.table]):
            name = re.sub(r"\W+", "_", row["case"]).strip("_")
            setattr(cls, f"test_{number:02}_{name}", lambda self, row=row: self.play(row))

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.environment |= {f"GIT_{role}_{part}": "ada" for role in ("AUTHOR", "COMMITTER") for part in ("NAME", "EMAIL")}
        lab.environment["SSHD"] = "sshd.service" if cls.is_nixos else "ssh.service"
        lab.edit("fleet.yaml", "OPERATOR", (lab.directory / "operator.pub").read_text().strip())
        (lab.profiles / "nodes").mkdir()
        for number, (name, address) in enumerate(cls.nodes.items()):
            (lab.profiles / f"nodes/{name}.yaml").write_text(f'node: {name}\nmac: "52:54:00:20:00:0{number}"\naddresses: {{lan: {address}}}\n')
        if cls.table == "cluster":
            lab.edit("fleet.yaml", "defaults:", "groups: {app: {service: app, voters: [one, two, three]}}\ndefaults:\n  mode: bootstrap")
        lab.run("echo 1 >$LAB/sequence; git init -q; git add profiles")
        if cls.is_nixos:
            lab.edit("fleet.yaml", "target: .*", 'target: {nixos: "25.11"}\n  disk: {layout: single-ext4, device: /dev/disk/by-path/pci-0000:00:01.0, size: 50GiB, volumes: {root: rest}}')
            lab.edit("fleet.yaml", r"\Z", INPUTS)
            nixos.install(lab)
            lab.wait_until_well()
        else:
            lab.pin()
        lab.run(FUNCTIONS + "ship")

    def play(self, row):
        lab = self.lab
        if "history" in row:
            lab.run(FUNCTIONS + row["history"] + "\ngit add -A; git commit -q --allow-empty -m history")
        lab.run("rm -rf $LAB/saved; mkdir $LAB/saved; cp -a profiles secrets $LAB/saved; git rev-parse HEAD >$LAB/saved/commit")
        self.addCleanup(self.undo, row)
        lab.run(FUNCTIONS + "release\n" + row.get("edit", ""))
        if "node" in row:
            lab.on("one", row["node"])
        command = lab.start(row.get("command", "imagegen deploy shop --yes"))
        said = command.end(None)
        expected = row.get("nixos", row) if self.is_nixos else row
        rules = set(re.findall(r"(?:error|warning)\[(\w+)\]", said) + re.findall(r"(?:error|warning)\[\w+\]: .*?\b(ND\d+):", said))
        # These depend on the day, on what else Nix is doing, and on the secrets of the previous row.
        self.assertEqual(" ".join([str(command.process.returncode), *sorted(rules - {"NX045", "RO072", "CE045"})]), expected["answer"], said)
        if "says" in row:
            self.assertEqual(bool(re.search(row["says"], said)), "says" in expected, said)
        if "check" in expected:
            lab.on("one", expected["check"])

    def undo(self, row):
        if "undo" in row:
            self.lab.on("one", row["undo"])
        # A commit that a node has received stays in the history.
        keeps_commits = row["answer"].startswith("0")
        self.lab.run(f"""{"" if keeps_commits else "git reset -q $(cat $LAB/saved/commit)"}
            rm -rf profiles secrets; cp -a $LAB/saved/profiles $LAB/saved/secrets .; git add -A profiles""")
        if self.table == "cluster" and "undo" in row:
            self.lab.wait_until_well()


class Debian(Promises, LabCase):
    pass


class NixOS(Promises, LabCase):
    is_nixos = True

    def test_99_the_last_hold_outlasts_a_boot_that_erases_etc(self):
        self.lab.on("one", "rm -r /etc/systemd/system.control")
        self.lab.power_cycle("one")
        self.assertIn("held, because", eventually(lambda: self.lab.on("one", "journalctl -b -u app | grep held || true")))
        self.lab.run(FUNCTIONS + "sed -i 's/migrated}/again}/' services/app.yaml; echo '# mended' >>app/start; ship")
        self.assertEqual(self.lab.on("one", "find /nix/var/imagegen-holds /etc/systemd/system.control -type f"), "")


class DebianCluster(Promises, LabCase):
    table, nodes = "cluster", {"one": "10.77.0.11", "two": "10.77.0.12", "three": "10.77.0.13"}


class NixOSCluster(Promises, LabCase):
    is_nixos, table, nodes = True, "cluster", DebianCluster.nodes
