"""Every path, relative URL and flake attribute in the output exists, once the printed next steps have been typed.

Nix is real, and nixpkgs/ stands in for NixOS.
"""

import hashlib
import json
import pathlib
import re

from builds import HERE, BuildCase, loaded_files

NIX = f"""
export NIX_REMOTE=local NIX_STORE_DIR=$PWD/nix/store NIX_STATE_DIR=$PWD/nix/state NIX_LOG_DIR=$PWD/nix/log
nix() {{
  command nix --extra-experimental-features 'nix-command flakes' --offline --no-sandbox --build-users-group '' "$@" \\
    --no-write-lock-file --override-input nixpkgs path:{HERE}/nixpkgs \\
    --override-input disko path:{HERE.parent}/NixModules/disko
}}
"""


class References(BuildCase):
    def assert_exists(self, path):
        self.assertTrue(path.exists(), path)

    def nix_build(self, installable):
        self.type(f"{NIX} nix build '{installable}' --out-link result")
        return (self.path / "result").resolve()

    def build(self, fleet, operand):
        output = self.type(f"imagegen --quiet secrets {fleet}; imagegen build {operand}")
        output += self.type(self.offered(output, "--boot-image"))
        for path in re.findall(r"(?<= )out/[\w./-]+", output):
            self.assertTrue(list(self.path.glob(path.replace("NODE", "*"))), path)
        return output

    def follow_fleet(self, fleet, platforms):
        directory = self.path / "out" / fleet
        for sums in directory.rglob("SHA256SUMS"):
            self.type(f"cd {sums.parent}; sha256sum --check --quiet SHA256SUMS")
        for page in directory.rglob("*.html"):
            for target, anchor in re.findall(r'(?:href|src)="(?!data:)([^"#]*)#?([^"]*)"', page.read_text()):
                file = page.parent / target if target else page
                self.assert_exists(file)
                self.assertTrue(not anchor or f'id="{anchor}"' in file.read_text(), f"{page}: #{anchor}")
        modules = " ".join(map(str, directory.rglob("*.nix")))
        if modules:
            # The parser prints each relative path as an absolute one.
            parsed = self.type(f"{NIX} nix-instantiate --parse {modules}")
            paths = set(re.findall(re.escape(str(self.path)) + r"[\w./+-]+", parsed))
            self.assertGreater(len(paths), 10)
            for path in paths:
                self.assert_exists(pathlib.Path(path))
        for node, platform in platforms.items():
            self.follow_netboot(directory / node / "netboot", platform)
            self.follow_install_plan(directory / node)
        self.follow_runbook(directory, *next(iter(platforms.items())))

    def follow_netboot(self, directory, platform):
        references = json.loads((directory / "references.json").read_text())
        files = [references["kernel"], *references["initrds"]]
        scripts = list(directory.glob("*.ipxe"))
        self.assertEqual(len(scripts), 2)
        for script in scripts:
            self.assertEqual(loaded_files(script), [directory / file["uri"] for file in files])
        for file in files:
            self.assertEqual(hashlib.sha256((directory / file["uri"]).read_bytes()).hexdigest(), file["sha256"])
        if platform is None:
            self.assertNotRegex(json.dumps(references), "flake|attribute")
            return
        flake = (directory / references["flake"]).resolve()
        built = [self.nix_build(f"path:{flake}#{file['attribute']}") / file["file"]
                 for file in [*files, references["init"]] if file["attribute"]]
        self.assertEqual([file.exists() for file in built], [True] * 3)
        self.assertEqual(built[0].read_text().strip(), platform)

    def follow_install_plan(self, node):
        for plan in node.glob("install.json"):
            words = json.loads(plan.read_text())["argv"]
            self.assert_exists(self.path / "out" / words[words.index("--extra-files") + 1])
            flake, name = words[words.index("--flake") + 1].removeprefix("path:").split("#")
            self.nix_build(f"path:out/{flake}#nixosConfigurations.{name}.config.system.build.toplevel")

    def follow_runbook(self, directory, node, platform):
        text = re.sub(r"\$node|NODE", node, (directory / "RUNBOOK.md").read_text()).replace("SYSTEM", platform or "")
        for command in set(re.findall("After `(imagegen build .*?)`", text)):
            self.type(command)
        for path in re.findall(r"(?<![\w/])(?:out|profiles|secrets)/[\w./-]*", text):
            self.assert_exists(self.path / path)
        text = re.sub(r"(--flake \S+#)([\w-]+)", r"\1nixosConfigurations.\2.config.system.build.toplevel", text)
        for installable in set(re.findall(r"path:\S+#[\w.-]+", text)):
            self.nix_build(installable)

    def test_node01(self):
        self.build("plasmacloud", "node01")
        self.follow_fleet("plasmacloud", {"node01": "x86_64-linux"})

    def test_a_debian_node(self):
        self.type("rm profiles/site/nodes/{intel,arm}.yaml; sed -i '/^inputs:/,/disko/d' profiles/site/fleet.yaml")
        self.build("site", "debian")
        self.follow_fleet("site", {"debian": None})
        self.type("grep -rIl flake out/site", 1)

    def test_two_architectures(self):
        note = next(line for line in self.build("site", "site").splitlines() if "support aarch64" in line)
        nix_command, setting, build_command = re.findall("`(.*?)`", note)
        self.type(NIX + nix_command)
        self.append("site/nodes/arm.yaml", setting)
        self.type(build_command)
        self.type(self.offered(self.type("imagegen build site"), "publish"))
        self.follow_fleet("site", {"intel": "x86_64-linux", "arm": "aarch64-linux", "debian": None})
        script = self.path / "out/site/arm/netboot/arm.ipxe"
        self.assertIn(" init=/nix/store/abc-system/init ", script.read_text())
        self.assertEqual(loaded_files(script)[0].read_text(), "aarch64-linux\n")

    def test_a_root_from_the_image_of_nixos_needs_no_other_program(self):
        self.append("site/nodes/intel.yaml", "netboot: {image: {nixos: image}}")
        # These are the files of iPXE's package in nixpkgs.
        self.type("mkdir ipxe; cp /usr/lib/ipxe/{undionly.kpxe,ipxe.efi} ipxe")
        publish = "env PATH=/nonexistent $(command -v imagegen) publish intel --to pxe --ipxe ipxe"
        self.type(NIX + "\n".join(re.findall("`(.*?)`", self.type(publish, 1))))
        self.type("unshare --map-root-user --mount bash -ec "
                  f"'for place in /boot /etc/apt /var/lib/dpkg /usr/lib/ipxe; do mount -t tmpfs none $place; done; {publish}'")
        kernel, initrd = loaded_files(self.path / "pxe/current/http/node/site-intel.ipxe")
        self.assertEqual(kernel.read_text(), "x86_64-linux\n")
        self.assertEqual(initrd.read_bytes(), (self.path / "profiles/site/image/initrd").read_bytes())
        self.type("imagegen lint pxe")

    def test_a_node_without_the_output_gets_its_image_by_the_help(self):
        self.type("sed -i /outputs/d profiles/site/nodes/debian.yaml")
        command = "imagegen build debian --boot-image"
        self.append("site/nodes/debian.yaml", re.search("set `(.*)`", self.type(command, 2))[1])
        self.type(command)
        self.follow_netboot(self.path / "out/site/debian/netboot", None)
