"""vm_scripts.py RESULTS NIXOS-LIB BIN: gives the scripts in vm-test.nix's results to mypy and pyflakes, as NixOS's driver does."""

import json
import os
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
    (results / (re.sub(r"\W", "_", name) + ".py")).write_text(typed + test["script"])
    plain = results / f"{name}.script"
    plain.write_text(test["script"])
    symbols = ",".join(re.findall(r"(?m)^(\w+): ", typed))
    subprocess.run([programs / "pyflakes", plain], env=os.environ | {"PYFLAKES_BUILTINS": symbols}, check=True)
subprocess.run([programs / "mypy", "--no-implicit-optional", "--follow-imports=silent", "--no-error-summary", "."],
               cwd=results, env=os.environ | {"MYPYPATH": str(library / "test-driver")}, check=True)
print("figure: tests-in-virtual-machines", len(tests))
