"""Asks the real systemd whether units are in an ordering cycle on a host with the units of real Debian packages."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[3]
DOWNLOADS = REPOSITORY / ".build/package-units"
SUITES = {12: "bookworm", 13: "trixie"}
NETWORK_MANAGERS = ["ifupdown", "network-manager", "systemd-networkd"]
USUAL_PACKAGES = ["cloud-init", "containerd", "docker.io"]
# The manager is this machine's, so its own units are always those of Debian 12.
BASE_PACKAGES = ["systemd", "udev", "dbus", "dbus-system-bus-common"]


def fetch(release, packages):
    """Returns the directory of each package, and downloads those that are missing."""
    directory = DOWNLOADS / SUITES[release]
    subprocess.run([REPOSITORY / "scripts/tables/fetch-package-units", directory, SUITES[release], *packages], check=True)
    return [directory / package for package in packages]


class DebianHost:
    """A root with the units of some packages, enabled as their installation enables them."""

    def __init__(self, root, release, packages):
        self.root = Path(root)
        self.root.chmod(0o755)
        enabled = ["systemd-networkd.service"] if "systemd-networkd" in packages else []
        for package in fetch(12, BASE_PACKAGES) + fetch(release, sorted(set(packages) - {"systemd-networkd"})):
            shutil.copytree(package / "systemd/system", self.root / "lib/systemd/system", symlinks=True, dirs_exist_ok=True)
            enabled += (package / "enabled").read_text().split()
        if enabled:
            systemctl(self.root, "enable", *enabled)
        if "cloud-init" in packages:
            # cloud-init's generator creates this link at boot.
            systemctl(self.root, "add-wants", "multi-user.target", "cloud-init.target")

    def has_cycle(self, units):
        """Enables the units, which map names to texts, and has systemd compute the boot."""
        with tempfile.TemporaryDirectory() as own:
            os.chmod(own, 0o755)
            directory = Path(own, "etc/systemd/system")
            for name, text in units.items():
                (directory / name).parent.mkdir(parents=True, exist_ok=True)
                (directory / name).write_text(text)
            if installed := [name for name, text in units.items() if "[Install]" in text]:
                systemctl(own, "enable", *installed)
            unprivileged = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] if os.getuid() == 0 else []
            result = subprocess.run(
                [*unprivileged, "/lib/systemd/systemd", "--test", "--system", "--no-pager", "--unit=multi-user.target"],
                env={
                    "PATH": "/usr/bin:/bin", "HOME": "/nonexistent", "SYSTEMD_LOG_TARGET": "console",
                    "SYSTEMD_GENERATOR_PATH": "/nonexistent", "SYSTEMD_ENVIRONMENT_GENERATOR_PATH": "/nonexistent",
                    "SYSTEMD_UNIT_PATH": f"{directory}:{self.root}/etc/systemd/system:{self.root}/lib/systemd/system",
                },
                stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, check=False)
        if "Found ordering cycle" in result.stderr:
            return True
        if result.returncode != 0:
            raise RuntimeError(result.stderr)
        return False


def systemctl(root, *arguments):
    subprocess.run(["systemctl", "--quiet", f"--root={root}", *arguments], check=True)
