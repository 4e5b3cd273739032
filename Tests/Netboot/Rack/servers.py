"""Which storage controllers and Ethernet cards of the 40 most reported server models each boot image drives.

usage: servers.py GIT-DIRECTORY NAME=MODULES.ALIAS…     of github.com/bsdhw/PCIconf; prints a Markdown table, then figures
"""
import collections
import fnmatch
import pathlib
import re
import subprocess
import sys

NEED_FIRMWARE = {"bnx2", "bnx2x", "qede"}


def git(*words):
    return subprocess.check_output(["git", "--git-dir", sys.argv[1], *words], text=True, errors="replace")


def devices(report):
    """Linux's modalias of each, from both formats of pciconf."""
    for line in git("show", f"HEAD:{report}").splitlines():
        field = {key: int(value, 16) for key, value in re.findall(r"(\w+)=0x([0-9a-f]+)", line)}
        kind = field.get("class", 0)
        if kind >> 16 == 1 or kind >> 8 == 0x200:
            if "chip" in field:
                ids = field["chip"] & 0xFFFF, field["chip"] >> 16, field["card"] & 0xFFFF, field["card"] >> 16
            else:
                ids = field["vendor"], field["device"], field["subvendor"], field["subdevice"]
            yield "pci:v{:08X}d{:08X}sv{:08X}sd{:08X}bc{:02X}sc{:02X}i{:02X}".format(*ids, *kind.to_bytes(3, "big"))


def main():
    images = {}
    for name, path in (word.split("=") for word in sys.argv[2:]):
        images[name] = re.findall(r"^alias (pci:\S+) (\S+)", pathlib.Path(path).read_text(), re.MULTILINE)
    models = collections.defaultdict(dict)
    for report in git("ls-tree", "-r", "-z", "--name-only", "HEAD", "Server").split("\0"):
        parts = report.split("/")
        # "Super Server" is what Supermicro's boards say without a model.
        if len(parts) > 5 and parts[3] != "Super Server":
            models[f"{parts[1]} {parts[3]}"].setdefault(parts[4], report)
    print("| model | drivers |", " | ".join(images), "|\n" + "|---" * (2 + len(images)) + "|")
    counts = collections.Counter()
    for model in sorted(sorted(models, key=lambda name: (-len(models[name]), name))[:40]):
        found, cells, used = set(devices(min(models[model].values()))), [], set()
        assert found, model
        for name, aliases in images.items():
            drivers = {one: {module for pattern, module in aliases if fnmatch.fnmatchcase(one, pattern)} for one in found}
            used = set().union(*drivers.values())
            lacking = sorted({"storage" if "bc01" in one else "network" for one in found if not drivers[one]})
            cells.append("lacks " + ", ".join(lacking) if lacking else "with firmware" if used & NEED_FIRMWARE else "yes")
            counts[name] += not lacking
        print("|", " | ".join([model, ", ".join(sorted(used - {"ata_generic"})), *cells]), "|")
    for name in images:
        print(f"figure: servers-driven-by-{name} {counts[name]}")


main()
