"""Writes large fleets from profiles/plasmacloud."""

import pathlib
import re
import shutil

from .measuring import ROOT

EXAMPLE: pathlib.Path = ROOT / "profiles/plasmacloud"


def write_example(project: pathlib.Path) -> pathlib.Path:
    """Copies the example fleet into the project, and returns its directory."""
    fleet = project / "profiles/plasmacloud"
    shutil.copytree(EXAMPLE, fleet)
    return fleet


def write_clones(project: pathlib.Path, count: int) -> pathlib.Path:
    """Writes clones of node01, named node00001 and so on, and returns the fleet's directory.

    The first three form the clusters, and the others join them. Their programs come from nixpkgs, so no payload is copied.
    """
    fleet = project / "profiles/plasmacloud"
    shutil.copytree(EXAMPLE / "roles", fleet / "roles")
    settings = re.sub(r"\bnode0(\d)\b", r"node0000\1", (EXAMPLE / "fleet.yaml").read_text())
    (fleet / "fleet.yaml").write_text(settings.replace("192.168.100.0/24", "10.64.0.0/12").replace("192.168.100.", "10.64.0."))
    (fleet / "services").mkdir()
    for service in (EXAMPLE / "services").iterdir():
        text = re.sub(r"payload: [^,}]+, sha256: [0-9a-f]{64}, ", "", service.read_text())
        (fleet / "services" / service.name).write_text(text.replace('"self#', '"nixpkgs#'))
    (fleet / "nodes").mkdir()
    original = (EXAMPLE / "nodes/node01.yaml").read_text()
    for number in range(1, count + 1):
        (fleet / f"nodes/node{number:05}.yaml").write_text(_clone_profile(original, number))
    return fleet


def _clone_profile(text: str, number: int) -> str:
    high, low = divmod(number + 9, 256)
    text = text.replace("node01", f"node{number:05}").replace("00:01:01", f"00:{high:02x}:{low:02x}")
    text = text.replace("192.168.100.11", f"10.64.{high}.{low}")
    return text if number <= 3 else text.replace("mode: bootstrap", "mode: join")


def add_warning(fleet: pathlib.Path) -> None:
    """Gives one unit of every node a lint warning."""
    with (fleet / "services/fiberlb.yaml").open("a") as service:
        service.write("unit: {Service: {KillMode: none}}\n")


def add_differences(fleet: pathlib.Path) -> None:
    """Gives each node its own timeout for one service, so that no two nodes have the same units."""
    for seconds, path in enumerate(sorted(fleet.glob("nodes/*.yaml")), start=61):
        with path.open("a") as profile:
            profile.write(f"override: {{iam: {{start: {{timeout: {seconds}s}}}}}}\n")
