"""The fleet in fleet/, built by imagegen and imported by the flake in foreign/, with the real Nix and a private store.

With REAL_NIXOS=1, the real nixpkgs and disko replace their stand-ins, and a test that builds is skipped.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
HAS_NIXOS = bool(os.environ.get("REAL_NIXOS"))

sys.path.append(str(HERE.parent / "RealNixOS"))
import real_nixos


class FleetCase(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = self.work / "out/parts"
        shutil.copytree(HERE / "fleet", self.work / "profiles/parts")

    def edit(self, path: str, old: str, new: str) -> None:
        file = self.work / "profiles/parts" / path
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))

    def call(self, *words: str | Path, status: int = 0, **variables: str) -> subprocess.CompletedProcess[str]:
        result = subprocess.run(words, cwd=self.work, env=os.environ | variables, stdin=subprocess.DEVNULL,
                                capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result

    def imagegen(self, line: str, status: int = 0) -> str:
        result = self.call(Path(os.environ["IMAGEGEN"]), *line.split(), status=status)
        return result.stdout + result.stderr

    def nix(self, verb: str, question: str, status: int = 0) -> subprocess.CompletedProcess[str]:
        """Runs a command of Nix on an expression in the foreign flake."""
        if not self.out.exists():
            self.imagegen("build parts")
        text = (HERE / "foreign/flake.nix").read_text().replace("@fleet@", str(self.out / "flake"))
        for name in ("nixpkgs", "disko"):
            text = text.replace(f"@{name}@", str(HERE / name))
        flake = Path(tempfile.mkdtemp(dir=self.work))
        (flake / "flake.nix").write_text(text)
        (flake / "question.nix").write_text(f"{{ lib, ... }}@given: with given; {question}")
        if HAS_NIXOS:
            if verb != "eval":
                self.skipTest("nothing of the real nixpkgs is built")
            result = real_nixos.run_nix(flake, "answer", fleet=self.out / "flake")
            self.assertEqual(result.returncode, status, result.stdout + result.stderr)
            return result
        settings = ["experimental-features = nix-command flakes", "substituters =", "build-users-group =", "sandbox = false"]
        return self.call("nix", verb, "--json", f"path:{flake}#answer", status=status, HOME=str(self.work),
                         NIX_CONFIG="\n".join(settings), NIX_REMOTE="local", NIX_STORE_DIR=f"{self.work}/store",
                         NIX_STATE_DIR=f"{self.work}/state", NIX_LOG_DIR=f"{self.work}/log")

    def value(self, question: str) -> Any:
        return json.loads(self.nix("eval", question).stdout)

    def ask(self, config: str, *options: str) -> list[Any]:
        """Values of a configuration. NixOS's own modules also have to make a system of it, without a warning."""
        whole = "assert warnings == [ ]; builtins.seq system.build.toplevel.drvPath" if HAS_NIXOS else ""
        return json.loads(self.nix("eval", f"with {config}; {whole} [ ({') ('.join(options)}) ]").stdout)
