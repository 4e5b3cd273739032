"""The `imagegen` key, which names only the oldest program that may read a fleet."""

import re
import shutil

from project import ROOT, ProjectCase, shell

# These files list the digests of the profiles, or are signed with them.
DIGESTS = "manifest.json SHA256SUMS *.tar manifest.sig fleet.json report RUNBOOK.md .generations"


class Examples(ProjectCase):
    def test_every_fleet_in_the_examples_and_the_manual_keeps_out_programs_that_have_other_defaults(self):
        paths = [*ROOT.glob("profiles/**/fleet.yaml"), *ROOT.glob("docs/**/*.md"), ROOT / "README.md"]
        fleets = [(path, fleet) for path in paths
                  for fleet in re.findall(r"(?m)\bfleet: \{.*|^fleet:\n(?: .*\n)+", path.read_text())]
        self.assertGreater(len(fleets), 50)
        self.assertEqual([found for found in fleets if not re.search(r"imagegen: 0\.[67]\.0", found[1])], [])

    def test_no_example_drops_an_item_or_leaves_a_port_open_unnoticed(self):
        shutil.copytree(ROOT / "profiles", self.path / "examples")
        # The clusters lack their programs until the user fetches them, and that error would hide the warnings.
        for service in self.path.glob("examples/examples/clusters/*/services/*.yaml"):
            service.write_text(re.sub(r"(nix: [^,]*, )?payload: [^,]*, sha256: [^,}]*", "path: /usr/bin/true", service.read_text()))
        self.type("git init -q; git add -A; git -c user.name=operator -c user.email=operator@my.example commit -qm Examples")
        for fleet in self.path.glob("examples/**/fleet.yaml"):
            self.assertNotRegex(self.type(f"imagegen check --profiles {fleet.parent}"), "FL112|FL114|PR147")


class Debian(ProjectCase):
    fleet = "profiles/unibus"

    def test_a_fleet_with_an_older_version_or_none_gets_the_same_files_and_findings(self):
        self.type("imagegen secrets")
        path = self.profiles / "fleet.yaml"
        text = path.read_text()
        findings = self.type("imagegen check --format json | grep -E '\"(code|severity)\"' || true; imagegen build --all -q --out first")
        for other in text.replace("imagegen: 0.6.0", "imagegen: 0.1.0"), re.sub(r"(, )?imagegen: 0.6.0", "", text):
            self.assertNotEqual(other, text)
            path.write_text(other)
            said = self.type("imagegen check --format json | grep -E '\"(code|severity)\"' || true; imagegen build --all -q --out other")
            self.assertEqual(said, findings)
            self.type("diff -r first other " + " ".join(f"-x '{name}'" for name in DIGESTS.split()))


class NixOS(Debian):
    fleet = "profiles/plasmacloud"


class NewErrors(ProjectCase):
    """A fleet without the key meets errors that were warnings, and can still be looked after."""

    BACKUP = ("service: backup\nfiles: {script: {path: /etc/backup.sh, builtin: backup}}\nenvironment: {STOP: agent.service}\n"
              "tasks: {back: {when: restore, script: 'true'}}\n")
    AGENT = ("service: agent\nprogram: {sleep: {path: /usr/bin/sleep}}\ncommand: [{program: sleep}, infinity]\nuser: root\n"
             "state: {data: 1MiB}\nsandbox: {preset: container-host}\n")
    # What each error adds to the service app, or to other files.
    MISTAKES = (
        ("PR102", {"services/app.yaml": "environment: {PASSWORD: {secret: token}}"}),
        ("FL041", {"services/app.yaml": "environment: {URLS: 'http://a.example/ http://me:hunter2hunter2@b.example/'}"}),
        ("PR144", {"services/app.yaml": "instances: [a, b]\nstate: {data: 1MiB}\nenvironment: {DATA: {state: data}}\nuser: root"}),
        ("PR170", {"services/app.yaml": "sandbox: {except: {PrivateTmp: {value: no, reason: shares /tmp}}}"}),
        ("SY013", {"services/app.yaml": "unit: {Service: {MemoryMax: 150%}}"}),
        ("PR147", {"fleet.yaml": "  packages: [curl]", "nodes/node01.yaml": "packages: [wget]"}),
        ("PR173", {"services/tick.yaml": "service: tick\nexisting-unit: tick.timer\nenvironment: {LANG: C}",
                   "nodes/node01.yaml": "services+: [tick]"}),
        ("PR150", {"services/copy.yaml": 'service: copy\nfiles: {script: {path: /etc/b.sh, text: "#!/bin/bash\\n# backup.sh save [--anew] | restore\\n"}}',
                   "nodes/node01.yaml": "services+: [copy]"}),
        ("PR153", {"services/backup.yaml": BACKUP, "services/agent.yaml": AGENT, "nodes/node01.yaml": "services+: [agent, backup]"}),
        ("PR143", {"services/app.yaml": "state: {data: 1MiB}"}),
        ("PR145", {"services/backup.yaml": BACKUP.replace("STOP: agent.service", ""), "services/db.yaml": "service: db\nexisting-unit: db",
                   "nodes/node01.yaml": "services+: [db, backup]"}),
        ("FL114", {"services/app.yaml": "ports: {http: {tcp: 8000, from: [peers]}}"}),
        ("DK028", {"nodes/node01.yaml": "disk: {layout: lvm, serial: a, size: 20GiB, volumes: {root: rest}, encryption: {secret: token},\n"
                                        "  disks: {data: {serial: b, size: 20GiB, volumes: {data: rest}}}}"}),
        ("PR151", {"services/backup.yaml": BACKUP, "nodes/node01.yaml": "services+: [backup]"}),
    )
    COMMANDS = ("status shop", "logs shop", "history shop", "ssh node01 true", "run node01 app.say", "restart app shop --dry-run",
                "rollback shop --dry-run", "deploy shop --secrets-only --dry-run", "secrets shop", "secrets shop --check",
                "secrets show token", "secrets restore token --dry-run", "secrets recover token --dry-run")

    def outcomes(self):
        """The status and the codes of the errors of each emergency command. No node answers."""
        results = {command: shell(f"imagegen {command}", self.path) for command in self.COMMANDS}
        return {command: (result.returncode, set(re.findall(r"error\[(\w+)\]", result.stdout))) for command, result in results.items()}

    def test_no_emergency_command_is_blocked_and_nothing_is_built(self):
        self.edit("fleet.yaml", ", imagegen: 0.6.0", "")
        self.type("imagegen secrets shop; cp -a profiles whole")
        expected = self.outcomes()
        for code, additions in self.MISTAKES:
            with self.subTest(code):
                self.type("rm -rf profiles out; cp -a whole profiles")
                for name, text in additions.items():
                    with (self.profiles / name).open("a") as file:
                        file.write(text + "\n")
                self.assertRegex(self.type("imagegen build shop", 1), rf"(?s)error\[{code}\].*?help: ")
                self.assertEqual(self.outcomes(), expected)
                self.assertFalse((self.path / "out/shop").exists())


class FormerSpellings(ProjectCase):
    def test_each_is_a_usage_error_that_changes_nothing(self):
        lines = [f"deploy shop {words}" for words in ("--install", "--upgrade", "--restart app", "--remove node01", "--rollback",
                                                      "--restore-secret token", "--recover-secret token", "--start-anew", "--kexec a")]
        lines += [f"publish node01 --to pxe {words}" for words in ("--arm", "--disarm", "--installed", "--list", "--collect",
                                                                   "--rollback", "--retire", "--reports log", "--yes")]
        for line in lines:
            self.assertIn("no option", self.type(f"imagegen {line}", 2), line)
        self.assertEqual([path.name for path in self.path.iterdir()], ["profiles"])
