"""Runs the scripts with which NixOS builds a system's units and lints them, in a directory that stands in for the store.

The units of Debian's unstable suite stand in for those of nixpkgs' packages. $SYSTEMDS names a directory of
scripts/tables/fetch-directives, and defaults to .build/systemds.
"""

import fcntl
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from real_nixos import HERE, ROOT

sys.path.append(str(ROOT / "scripts/tables"))
from systemds import Systemd

SYSTEMDS = pathlib.Path(os.environ.get("SYSTEMDS", ROOT / ".build/systemds")).resolve()
SUITE = SYSTEMDS / "sid"
# The Debian packages that have the units of each package in nixpkgs.
DEBIAN_PACKAGES = {
    "dbus": ["dbus", "dbus-system-bus-common", "dbus-user-session"],
    "dbus-broker": ["dbus-broker"],
    "docker": ["docker.io"],
    "fail2ban": ["fail2ban"],
    "lvm2": ["lvm2"],
    "mdadm": ["mdadm"],
    "nfs-utils": ["nfs-common", "nfs-kernel-server"],
    "nix": ["nix-setup-systemd"],
    "rpcbind": ["rpcbind"],
    "systemd": ["systemd", "systemd-boot", "systemd-container", "systemd-coredump", "systemd-cryptsetup", "systemd-oomd",
                "systemd-repart", "systemd-resolved", "systemd-timesyncd", "systemd-tpm", "udev"],
    "util-linux": ["util-linux"],
    "util-linux-lastlog": [],
    "xfsprogs": ["xfsprogs"],
    "zfs-user": ["zfsutils-linux", "zfs-zed"],
}
SERVICE = "[Service]\nType=oneshot\nExecStart=/bin/true\n"
EARLY_SERVICE = "[Unit]\nDefaultDependencies=no\nBefore=sysinit.target\n" + SERVICE
# Debian builds these packages without some of their units.
MISSING_UNITS = {
    "nfs-utils": {"nfs-blkmap.service": SERVICE, "rpc_pipefs.target": "[Unit]\nDescription=The pipes of NFS\n"},
    "systemd": {"systemd-update-utmp.service": EARLY_SERVICE, "systemd-vconsole-setup.service": EARLY_SERVICE},
    "util-linux-lastlog": {"lastlog2-import.service": SERVICE},
}
MISSING_LINKS = {"systemd": {"sysinit.target.wants/systemd-update-utmp.service": "../systemd-update-utmp.service"}}
# Only Debian has these aliases, for the names of its former init scripts.
DEBIAN_ALIASES = shutil.ignore_patterns("nfs-common.service", "nfs-kernel-server.service", "portmap.service")


def fetch_packages():
    """Fetches systemd, and unpacks each package that is not there yet."""
    names = [name for names in DEBIAN_PACKAGES.values() for name in names if not (SUITE / "unpacked" / name).exists()]
    apt = [ROOT / "scripts/tables/apt-in-suite", SUITE, "sid"]
    if not (SUITE / "root").exists():
        subprocess.run([ROOT / "scripts/tables/fetch-directives", SYSTEMDS, "sid"], check=True)
    elif names:
        subprocess.run([*apt, "update"], check=True)
    if not names:
        return
    (SUITE / "unpacked").mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=SUITE) as downloads:
        subprocess.run([*apt, "download", *names], cwd=downloads, check=True)
        for archive in list(pathlib.Path(downloads).glob("*.deb")):
            contents = archive.with_name(archive.name.partition("_")[0])
            subprocess.run(["dpkg-deb", "--extract", archive, contents], check=True)
            contents.rename(SUITE / "unpacked" / contents.name)


@functools.cache
def newest_systemd():
    """Returns Debian's newest systemd. The first call may download it, so make that call outside a private network."""
    SYSTEMDS.mkdir(parents=True, exist_ok=True)
    with (SYSTEMDS / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        fetch_packages()
    return Systemd(SUITE / "root")


def package_name(store_path):
    """Returns the name of a package without its version. An output that is not the main one is appended."""
    name = store_path.partition("-")[2]
    return re.sub(r"-\d[^-]*", "", name).removesuffix("-bin")


def copy_units(package, destination):
    """Fills the directories `system` and `user` with the units of a package of nixpkgs."""
    if package not in DEBIAN_PACKAGES:
        raise LookupError(f"add the Debian packages with the units of {package} to DEBIAN_PACKAGES in {__file__}")
    for manager in ("system", "user"):
        (destination / manager).mkdir(parents=True)
        for name in DEBIAN_PACKAGES[package]:
            if (units := SUITE / "unpacked" / name / "usr/lib/systemd" / manager).exists():
                shutil.copytree(units, destination / manager, symlinks=True, ignore=DEBIAN_ALIASES, dirs_exist_ok=True)
    for name, text in MISSING_UNITS.get(package, {}).items():
        (destination / "system" / name).write_text(text)
    for name, target in MISSING_LINKS.get(package, {}).items():
        (destination / "system" / name).symlink_to(target)


class BuiltSystem:
    """The units of a system that linted/describe.nix has described. Several systems can share one store."""

    def __init__(self, description, store, directory):
        self.description = description
        self.store = store
        self.directory = directory
        # The name of systemd's directory tells imagegen which version the units belong to.
        self.systemd = re.sub(r"-[\d.]+$", f"-{newest_systemd().version}", description["systemd"])
        self.add_packages()
        for table in description["tables"]:
            self.path(table["path"]).write_text(table["text"])
        for derivation in description["derivations"]:
            self.build(derivation)

    @property
    def layout(self):
        """The directory that the check has laid out for imagegen."""
        return self.directory / "check/nixos"

    def relocate(self, text):
        return text.replace(self.description["systemd"], self.systemd).replace("/nix/store/", f"{self.store}/")

    def path(self, store_path):
        return pathlib.Path(self.relocate(store_path))

    def add_packages(self):
        places = {self.path(path) / "lib/systemd": package_name(path) for path in self.description["packages"]}
        places[self.path(self.systemd) / "example/systemd"] = "systemd"
        for place, name in places.items():
            if not place.exists():
                copy_units(name, place)
        lndir = self.path(self.description["lndir"])
        lndir.parent.mkdir(parents=True, exist_ok=True)
        lndir.write_text('#!/bin/sh\nexec cp --recursive --symbolic-link "$1"/* "$2"\n')
        lndir.chmod(0o755)

    def run(self, derivation, directory, **overrides):
        """Runs a derivation's script with the shell options of stdenv. The contents of files keep their store paths."""
        environment = {"PATH": os.environ["PATH"], "out": self.path(derivation["path"])}
        for name, value in derivation["variables"].items():
            if name in derivation["passAsFile"]:
                environment[f"{name}Path"] = directory / name
                (directory / name).write_text(value)
            else:
                environment[name] = self.relocate(value)
        (directory / "builder").write_text(self.relocate(derivation["buildCommand"]))
        return subprocess.run(
            ["bash", "-e", "-o", "pipefail", "-O", "nullglob", "builder"], cwd=directory, env=environment | overrides,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def build(self, derivation):
        output = self.path(derivation["path"])
        if output.exists():
            return
        with tempfile.TemporaryDirectory() as directory:
            result = self.run(derivation, pathlib.Path(directory))
        if result.returncode:
            shutil.rmtree(output, ignore_errors=True)
            raise RuntimeError(f"the script of {output.name} has failed:\n{result.stdout}")

    def check(self, imagegen):
        """Runs the module's check with the given program, and returns the finished process."""
        shutil.rmtree(self.layout.parent, ignore_errors=True)
        self.layout.parent.mkdir(parents=True)
        return self.run(self.description["check"], self.layout.parent, imagegen=imagegen)

    def lay_out_toplevel(self):
        """Returns a directory like the `result` of nixos-rebuild, which has no definitions and no settings."""
        self.check(shutil.which("true"))
        toplevel = self.directory / "result"
        shutil.rmtree(toplevel, ignore_errors=True)
        ignored = shutil.ignore_patterns("definitions.json", ".imagegen.yaml")
        return shutil.copytree(self.layout, toplevel, symlinks=True, ignore=ignored)

    def find_cycles(self, manager):
        """Returns what `systemd-analyze verify` says about cycles in the start of `default.target`."""
        result = subprocess.run(
            ["unshare", "--mount", "--net", sys.executable, "-B", HERE / "linted/verify.py", manager, self.lay_out_toplevel(),
             self.store, newest_systemd().root], capture_output=True, text=True, check=False)
        if result.returncode:
            raise RuntimeError(result.stderr)
        return [line for line in result.stdout.splitlines() if "Found ordering cycle" in line]
