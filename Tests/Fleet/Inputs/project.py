"""The fleet of `init --nixos` in a checkout, with small repositories as its inputs and a Nix store of its own."""

import json
import pathlib
import re
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Stores"))
from checkout import Checkout
from forge import Forge

# A node's system is what its modules get as arguments.
NIXPKGS = "{ outputs = _: { lib.nixosSystem = system: system.specialArgs; lib.genAttrs = _: _: { }; }; }"
DISKO = '{ inputs.nixpkgs.url = "github:absent/absent"; outputs = { self, nixpkgs }: { }; }'
INNER = '{ outputs = _: { answer = "found"; }; }'
OUTER = '{ inputs.inner.url = "github:example/inner"; outputs = { self, inner }: { inherit (inner) answer; }; }'


class ProjectCase(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="inputs-")))
        self.forge = self.enterContext(Forge(self.root))
        self.addCleanup(self.forge.shutdown)
        self.user = Checkout(self.root, "user")
        (self.root / "registry").write_text('{"version": 2, "flakes": []}')
        self.user.environment |= self.forge.environment | {
            "IMAGEGEN_TODAY": "2026-12-01",
            "NIX_CONFIG": f"store = {self.root}/store\nflake-registry = {self.root}/registry\nsubstituters =\n"
                          "experimental-features = flakes\nbuild-users-group =",
        }
        self.user.run("git init -q; imagegen init profiles/shop --nixos")
        self.user.edit("<YOUR_SSH_PUBLIC_KEY>", (self.root / "user.pub").read_text().strip())
        self.fleet = self.user.path / "profiles/shop"
        self.profile, self.lock = self.fleet / "fleet.yaml", self.fleet / "flake.lock"
        for name, branch, text in [("nixpkgs", "nixos-26.11", NIXPKGS), ("disko", "latest", DISKO),
                                   ("inner", "main", INNER), ("outer", "main", OUTER)]:
            self.user.run(f"git init -q -b {branch} $KEYS/{name}")
            self.commit(name, "flake.nix", text)

    def commit(self, repository: str, file: str = "news", text: str = "new") -> str:
        self.write(self.root / repository / file, text)
        return self.user.run(f"""cd $KEYS/{repository}; git add .
            GIT_COMMITTER_DATE=2026-11-30T12:00Z git commit -qm change; git rev-parse HEAD""").strip()

    def write(self, path: pathlib.Path, text: str) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def declare(self, name: str, keys: str | None) -> None:
        """Adds, replaces or removes an input."""
        text = re.sub(rf"(?m)^  {name}:.*\n(    .*\n)*", "", self.profile.read_text())
        self.profile.write_text(text.replace("\ninputs:\n", f"\ninputs:\n  {name}: {{{keys}}}\n") if keys else text)

    def revisions(self) -> dict[str, str]:
        nodes = json.loads(self.lock.read_text())["nodes"]
        return {name: nodes[key]["locked"].get("rev") for name, key in nodes["root"]["inputs"].items()}

    def evaluate(self, expression: str) -> str:
        """Builds the fleet, and asks Nix for something of the inputs that a node's modules get."""
        self.assertNotIn("[NX04", self.user.run("imagegen build shop"))
        return self.user.output(f"""nix --extra-experimental-features 'nix-command flakes' eval --raw --no-update-lock-file \
            path:out/shop/flake#nixosConfigurations.node01.inputs --apply 'inputs: with inputs; {expression}'""").decode()

    def follow_help(self, said: str) -> str:
        return self.user.run(re.findall(r"`(imagegen pin .*?)`", said)[0])
