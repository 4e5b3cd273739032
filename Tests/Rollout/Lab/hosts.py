"""The hosts of `imagegen lab`, as machines that the fleet under test knows nothing of."""

import json
import os
import pathlib
import re
import subprocess
from typing import NamedTuple


class Release(NamedTuple):
    suite: str
    systemd: int
    postgresql: int


RELEASES = {"12": Release("bookworm", 252, 15), "13": Release("trixie", 257, 17)}
# The version of all hosts, unless a test names its own.
DEBIAN = os.environ.get("LAB_DEBIAN") or "13"
if DEBIAN not in RELEASES:
    raise SystemExit(f"LAB_DEBIAN cannot be '{DEBIAN}'; set it to {' or '.join(RELEASES)}")
# The packages of a system. Each system takes a minute to make, so the tests that need more than a bare one share the second.
BARE = ()
EQUIPPED = ("curl", "fish", "grub-common", "nix-bin", "tcsh", "ufw")
NETWORK = "10.77.0.0/24"
# The inputs of a NixOS fleet. They are pinned, because `deploy` would otherwise ask the internet for a lock.
INPUTS = """inputs:
  nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11, rev: 687f05a9184cad4eaf905c48b63649e3a86f5433,
            nar-hash: sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=, last-modified: 1779102034}
  disko: {github: nix-community/disko, ref: latest, rev: de5708739256238fb912c62f03988815db89ec9a,
          nar-hash: sha256-CNzzBsRhq7gg4BMBuTDObiWDH/rFYHEuDRVOwCcwXw4=, last-modified: 1768920986, follows: [nixpkgs]}
"""


def retarget(profiles: pathlib.Path, debian: str = DEBIAN) -> None:
    """Rewrites the copy of a fleet for this version of Debian, as its operator would."""
    release = RELEASES[debian]
    numbers = {'distribution: debian, version: "': debian, '", systemd: ': release.systemd, "postgresql[-@/]": release.postgresql}
    for file in profiles.rglob("*.yaml"):
        text = file.read_text()
        for before, number in numbers.items():
            text = re.sub(rf"(?<={before})\d+", str(number), text)
        file.write_text(text)


class Hosts:
    """Their own fleet has only names and addresses. So the operator makes secrets and pins keys as for real servers."""

    def __init__(self, directory: pathlib.Path, packages: tuple[str, ...], offered: tuple[str, ...] = (), network: str = NETWORK,
                 debian: str = DEBIAN) -> None:
        self.directory, self.nodes = directory, directory / "profiles/hosts/nodes"
        self.key = directory / "out/.lab/ssh/lab_key"
        self.nodes.mkdir(parents=True)
        (self.nodes.parent / "fleet.yaml").write_text(json.dumps({
            "fleet": {"schema": 1, "name": "hosts", "imagegen": "0.6.0"}, "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": network, "names": "hosts-file"}},
            "defaults": {"target": {"distribution": "debian", "version": debian}}}))
        self.packages = [word for option, names in (("--preinstall", packages), ("--package", offered))
                         for name in names for word in (option, name)]

    def __call__(self, *words: str, check: bool = True, text: str = "") -> str:
        """Runs a verb of `imagegen lab`. $HOSTS_IMAGEGEN is for an $IMAGEGEN that is too old to have one."""
        program = os.environ.get("HOSTS_IMAGEGEN") or os.environ["IMAGEGEN"]
        result = subprocess.run([program, "lab", *words], cwd=self.directory, input=text, capture_output=True, text=True,
                                errors="replace", check=False)
        assert not check or result.returncode == 0, f"{words}: {result.stdout}{result.stderr}"
        return result.stdout.strip()

    def add(self, addresses: dict[str, str]) -> int:
        """Starts new hosts, and returns the process that holds their network."""
        for node, address in addresses.items():
            (self.nodes / f"{node}.yaml").write_text(json.dumps({"node": node, "addresses": {"lan": address}}))
        return json.loads(self("up", *addresses, *self.packages, "--format", "json"))["process"]

    def root(self, node: str) -> str:
        """Where this machine sees the files of a host, until that boots again."""
        hosts = json.loads(self("on", node, "--format", "json"))["hosts"]
        return next(f"/proc/{host['process']}/root" for host in hosts if host["name"] == node)
