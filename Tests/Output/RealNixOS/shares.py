"""The network shares of docs/apps/data-and-jobs.md, evaluated with the nixpkgs in NIXOS_SOURCE."""

import sys

import yaml
from evaluated_servers import EvaluatedCase
from real_nixos import ROOT
from servers import APP

sys.path.append(str(ROOT / "Tests/Manual"))
import pages


def example(language, text):
    """Returns the page's only block in this language that contains the text."""
    [block] = [block for block in pages.read("docs/apps/data-and-jobs.md").blocks if block.language == language and text in block.text]
    return block.text


class Shares(EvaluatedCase):
    def evaluate_share(self, file_system, services):
        """Checks what both kinds of share have in common, and returns the system's facts."""
        self.write("share.nix", example("nix", f'"{file_system}"'))
        self.write_service("app", user="shop", writes=yaml.safe_load(example("yaml", "writes: [/srv/media]"))["writes"], **APP)
        self.write_node("web", services=services, nix="share.nix")
        self.assertEqual(self.findings(), [])
        facts = self.evaluate_nodes("""with config; {
            system = system.build.toplevel.drvPath;
            fstab = environment.etc.fstab.text;
            helpers = map lib.getName system.fsPackages;
            unit = systemd.units."app.service".text; }""")["web"]
        self.assertRegex(facts["fstab"], rf"(?m)^\S*10\.77\.0\.20\S* /srv/media {file_system} nofail")
        self.assertIn(f"{file_system}-utils", facts["helpers"])
        self.assertRegex(facts["unit"], r"(?m)^RequiresMountsFor=/srv/media$")
        return facts

    def test_the_app_requires_the_nfs_mount(self):
        self.evaluate_share("nfs", ["app"])

    def test_the_cifs_password_is_delivered_outside_the_flake(self):
        self.write_fleet(secrets={"nas-login": {"kind": "given"}})
        service = yaml.safe_load(example("yaml", "Type=cifs"))
        del service["existing-unit"], service["files"]
        self.write("services/media.yaml", service)
        self.write_service("app", **APP)
        self.write_node("web", services=["app", "media"])
        self.type(r"printf 'username=nas\npassword=open-sesame\n' | imagegen secrets set site/nas-login")
        facts = self.evaluate_share("cifs", ["app", "media"])
        self.assertIn("credentials=/etc/media/login", facts["fstab"])
        self.assertEqual(self.type("grep -r -l open-sesame out").split(), ["out/site/web/extra-files/etc/media/login"])

    def test_the_debian_form_is_refused(self):
        self.write("services/media.yaml", example("yaml", "Type=nfs"))
        self.write_node("web", services=["media"])
        self.assertEqual({finding["code"] for finding in self.findings(status=1)}, {"PR031"})
