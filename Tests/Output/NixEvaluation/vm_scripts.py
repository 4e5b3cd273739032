"""Gives the scripts of tests in virtual machines to ty and ruff, as NixOS does when it builds their drivers."""

import re
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
LINTERS = ROOT / ".build/vm-linters"


def find_errors(test, nixpkgs, disko):
    """Returns what is wrong with a result of vm-test.nix, or an empty text."""
    subprocess.run(["flock", f"{LINTERS}.lock", ROOT / "scripts/lib/python-tools", LINTERS, "ty==1.5.0", "ruff==0.17.8"], check=True)
    library = nixpkgs / "nixos/lib"
    declarations = re.findall(r'echo "([^"]*)" >> testScriptWithTypes', test["driverCommands"])
    if not declarations:
        return "the driver of this NixOS declares its machines in a way that vm_scripts.py does not know"
    # disko 1.13 does not assemble an array again once it has stopped it.
    assembles_arrays = "mdadm --assemble" in (disko / "lib/types/mdadm.nix").read_text()
    errors = "the test unmounts its disks\n" if "disko-unmount" in test["script"] and not assembles_arrays else ""
    with tempfile.TemporaryDirectory() as directory:
        parts = [(library / "test-script-prepend.py").read_text(), *declarations, test["script"]]
        Path(directory, "script.py").write_text("\n".join(parts))
        for program, *options in (["ty", "check", "--extra-search-path", library / "test-driver/src"],
                                  ["ruff", "check", "--isolated", "--no-cache", "--select", "F"]):
            result = subprocess.run([LINTERS / "bin" / program, *options, "script.py"], cwd=directory,
                                    capture_output=True, text=True, check=False)
            if result.returncode:
                errors += result.stdout + result.stderr
    return errors
