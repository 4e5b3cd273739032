"""Prints what `systemd-analyze verify` says about the default target of a laid-out NixOS system.

usage: verify.py system|user TOPLEVEL STORE SYSTEMD_ROOT

It needs root and a mount namespace of its own, because systemd ignores swap devices if it sees a container.
"""

import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path += [str(ROOT / "scripts/tables"), str(ROOT / "Tests/Units/MountGraphs")]
import machine
from systemds import Systemd


def main():
    manager, toplevel, store, systemd_root = sys.argv[1:]
    systemd = Systemd(pathlib.Path(systemd_root))
    root = pathlib.Path(toplevel).with_name("machine")
    root.mkdir(exist_ok=True)
    machine.enter(root, {directory: directory for directory in (toplevel, store, systemd_root)})

    unit_path = [f"{toplevel}/etc/systemd/{manager}"]
    environment = machine.ENVIRONMENT | {"XDG_RUNTIME_DIR": "/run", "SYSTEMD_FSTAB": f"{toplevel}/etc/fstab"}
    if manager == "system":
        pathlib.Path(machine.GENERATED).mkdir(parents=True)
        generator = systemd.command("lib/systemd/system-generators/systemd-fstab-generator")
        subprocess.run([*generator, machine.GENERATED], env=environment, check=True)
        unit_path.append(machine.GENERATED)
    result = subprocess.run(
        [*systemd.command("bin/systemd-analyze"), f"--{manager}", "verify", "--man=no", "default.target"],
        env=environment | {"SYSTEMD_UNIT_PATH": ":".join(unit_path)}, stderr=subprocess.STDOUT, check=False)
    if result.returncode not in (0, 1):
        sys.exit(f"systemd-analyze has ended with {result.returncode}")


if __name__ == "__main__":
    main()
