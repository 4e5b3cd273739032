"""vm_scripts.py RESULTS NIXOS-LIB BIN: gives the scripts in vm-test.nix's results to ty and ruff, as NixOS's driver does."""

import json
import re
import subprocess
import sys
from pathlib import Path

results, library, programs = (Path(word).absolute() for word in sys.argv[1:])
hints = (library / "test-script-prepend.py").read_text()
tests = {path.stem: json.loads(path.read_text()) for path in results.glob("*.json")}
for fleet, node in ("plasmacloud", "node01"), ("shop", "web01"), ("own-file", "node01"):
    for name in "vm_fleet", f"vm_install_{node}":
        assert f"{fleet}-x86_64-linux.{name}" in tests, f"{fleet} lacks {name}"

for name, test in tests.items():
    typed = hints + "".join(f"{machine.replace('-', '_')}: Machine\n" for machine in test["machines"])
    (results / (re.sub(r"\W", "_", name) + ".py")).write_text(
        "from typing import cast\n" + re.sub(r"(?m)^\w+: (.*)", r"\g<0> = cast(\1, None)", typed) + test["script"])
    plain = results / f"{name}.script"
    plain.write_text(test["script"])
    symbols = json.dumps(re.findall(r"(?m)^(\w+): ", typed))
    subprocess.run([programs / "ruff", "check", "--quiet", "--isolated", "--no-cache", "--select", "F", "--config", f"builtins = {symbols}",
                    plain], check=True)
    # disko does not assemble an array again once it has stopped it.
    assert "disko-unmount" not in test["script"], f"{name} unmounts its disks"
subprocess.run([programs / "ty", "check", "--extra-search-path", library / "test-driver"], cwd=results, check=True)
print("figure: tests-in-virtual-machines", len(tests))
