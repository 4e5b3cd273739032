"""plans.py PLANS INSTALL.JSON...: what nix/disk-plan.nix makes of each node's disko.nix agrees with the node's own plan."""

import json
import pathlib
import sys
from collections.abc import Iterator
from typing import Any


def differences(evaluated: dict[str, Any], storage: dict[str, Any]) -> Iterator[str]:
    disks = {disk["device"]: disk for disk in evaluated["disks"].values()}
    if sorted(disks) != sorted(disk["device"] for disk in storage["disks"]):
        yield f"disks: {sorted(disks)}"
        return
    for planned in storage["disks"]:
        disk = disks[planned["device"]]
        tables = [[(one["number"], one["label"], one["type"]) for one in partitions]
                  for partitions in ((disk["content"] or {}).get("partitions", []), planned["partitions"])]
        if tables[0] != tables[1]:
            yield f"partitions: {tables}"
        # A guard that asks for more would refuse a disk that fits.
        if disk["leastBytes"] > max(((one["last"] + 1) * 512 for one in planned["partitions"]), default=0):
            yield f"{planned['device']} is said to need {disk['leastBytes']} bytes"
    for kind in ("arrays", "groups", "pools"):
        if sorted(one["name"] for one in evaluated[kind]) != sorted(one["name"] for one in storage.get(kind, [])):
            yield f"{kind}: {evaluated[kind]}"


if __name__ == "__main__":
    plans, *installs = (json.loads(pathlib.Path(path).read_text()) for path in sys.argv[1:])
    said = [f"{install['node']}: {text}" for plan, install in zip(plans, installs, strict=True)
            for text in differences(plan, install["storage"])]
    print(f"figure: plans-compared {len(plans)}")
    sys.exit("\n".join(said) or 0)
