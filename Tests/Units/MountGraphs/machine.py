"""Lets systemd compute the boot of hosts, in a root directory in which it behaves as on a machine.

In a container, systemd ignores swaps, devices and automounts. The root directory that this program builds has no sign of a
container, and nothing but `/` is mounted or active there. No unit is ever started.

judge.py runs this program as root in a mount namespace of its own. It reads a request as JSON, and prints a line of JSON
for each tree.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import trees

NOBODY = 65534
GENERATED = "/run/systemd/generator"
DUMP_TARGET = "dump.target"
CHECKERS = ["fsck", *(f"fsck.{kind}" for kind in ("btrfs", "ext4", "f2fs", "vfat", "xfs"))]
ENVIRONMENT = {
    "PATH": "/checkers",
    "HOME": "/nonexistent",
    "SYSTEMD_LOG_TARGET": "console",
    "SYSTEMD_LOG_COLOR": "0",
    # Later versions open this program when they start, although a test never runs it.
    "SYSTEMD_EXECUTOR_PATH": "/usr/bin/true",
    "SYSTEMD_GENERATOR_PATH": "/nonexistent",
    "SYSTEMD_ENVIRONMENT_GENERATOR_PATH": "/nonexistent",
    "SYSTEMD_UNIT_PATH": f"/{trees.UNITS}:{GENERATED}:/host/{trees.UNITS}:/host/usr/lib/systemd/system",
}
# The real /proc would reveal the container's namespaces, mounts and swaps.
KERNEL_FILES = {
    "dev/autofs": "",
    "dev/null": "",
    "dev/urandom": "",
    "proc/1/environ": "",
    "proc/cmdline": "\n",
    "proc/self/fd": "-> /kernel/self/fd",
    "proc/self/fdinfo": "-> /kernel/self/fdinfo",
    "proc/self/cgroup": "0::/\n",
    "proc/self/mountinfo": "1 0 254:1 / / rw - ext4 /dev/root rw\n",
    "proc/self/stat": "-> /kernel/self/stat",
    "proc/self/status": "-> /kernel/self/status",
    "proc/swaps": "Filename Type Size Used Priority\n",
    "proc/sys": "-> /kernel/sys",
}
FORWARD = {"After": "after", "Requires": "pulls", "Wants": "pulls", "BindsTo": "pulls"}
BACKWARD = {"Before": "after", "RequiredBy": "pulls", "WantedBy": "pulls", "BoundBy": "pulls"}


def mount(*arguments: str | Path) -> None:
    subprocess.run(["mount", "--no-mtab", *arguments], check=True)


def enter(root: Path, shared: dict[str, str]) -> None:
    """Builds the root directory and changes into it. `shared` maps its directories to those of this machine."""
    mount("-t", "tmpfs", "-o", "mode=755", "machine", root)
    trees.write(root, KERNEL_FILES | {name: f"-> usr/{name}" for name in ("bin", "lib", "lib64", "sbin")})
    for name in CHECKERS:
        trees.write(root, {f"checkers/{name}": "#!/bin/sh\n"})
        (root / "checkers" / name).chmod(0o755)
    for name in ("etc", "run", "sys/fs/cgroup", "tmp", "kernel"):
        (root / name).mkdir(parents=True)
    (root / "tmp").chmod(0o1777)
    for device in ("dev/null", "dev/urandom"):
        mount("--bind", f"/{device}", root / device)
    mount("--rbind", "/proc", root / "kernel")
    mount("--rbind", "/sys/fs/cgroup", root / "sys/fs/cgroup")
    for place, source in {"/usr": "/usr", **shared}.items():
        target = root / place.lstrip("/")
        target.mkdir(parents=True, exist_ok=True)
        mount("--bind", "-o", "ro", source, target)
    os.chroot(root)
    os.chdir("/")


def run_manager(manager: list[str], target: str) -> subprocess.CompletedProcess[str]:
    """systemd refuses its test mode to root."""
    return subprocess.run(
        [*manager, "--test", "--system", "--no-pager", f"--unit={target}"],
        env=ENVIRONMENT, user=NOBODY, group=NOBODY, extra_groups=[], capture_output=True, encoding="utf-8", check=False)


def read_dump(dump: str) -> tuple[list[str], list[str], list[tuple[str, str, str]]]:
    """Returns the loaded units, those of them that the tree gives rise to, and the dependencies of the latter."""
    loaded, own, edges = [], [], set()
    for block in re.split("(?:->|→) Unit ", dump.partition("-> By jobs:")[0])[1:]:
        name = block.partition(":\n")[0]
        if name == DUMP_TARGET or "Unit Load State: loaded" not in block:
            continue
        loaded.append(name)
        if not re.search(r"(Fragment|DropIn) Path: /(etc|run)/", block) and not re.search(r"@|\.slice$", name):
            continue
        own.append(name)
        for kind, other in re.findall(r"^\s+(\w+): (\S+) \(", block, re.MULTILINE):
            if kind in FORWARD:
                edges.add((name, FORWARD[kind], other))
            elif kind in BACKWARD:
                edges.add((other, BACKWARD[kind], name))
    if not edges:
        raise RuntimeError(f"systemd's dump has an unknown format: {dump[:500]}")
    return sorted(loaded), sorted(own), sorted(edges)


def boot(tree: trees.Tree, manager: list[str], generators: list[list[str]]) -> dict[str, object]:
    """Replaces /etc and /run of the root directory that `enter` has built, and returns the fields of a verdict."""
    if not Path("/checkers").is_dir():
        raise RuntimeError("this is not the judge's root directory")
    for directory in ("/etc", "/run"):
        shutil.rmtree(directory)
    trees.write(Path("/"), {"etc/machine-id": "1" * 32 + "\n", "etc/os-release": "ID=debian\n", **tree})
    Path(GENERATED).mkdir(parents=True)
    for generator in generators:
        done = subprocess.run([*generator, *[GENERATED] * 3], env=ENVIRONMENT, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"{generator[-1]} failed: {done.stderr}\n{trees.describe(tree)}")
    done = run_manager(manager, "default.target")
    cycle = [line for line in done.stderr.splitlines() if re.search("Found (ordering cycle|dependency on)", line)]
    if done.returncode != 0 and cycle:
        # A cycle that cannot be broken leaves no dump. This target loads the same units, and starts none of them.
        text = trees.section("Unit", "DefaultDependencies=no", "After=default.target")
        Path(GENERATED, DUMP_TARGET).write_text(text)
        done = run_manager(manager, DUMP_TARGET)
    if done.returncode != 0:
        raise RuntimeError(f"systemd failed: {done.stderr}\n{trees.describe(tree)}")
    loaded, own, edges = read_dump(done.stdout)
    return {"cycle": cycle, "loaded": loaded, "own": own, "edges": edges}


def main() -> None:
    request = json.load(sys.stdin)
    os.umask(0o022)
    enter(Path(request["root"]), request["shared"])
    for tree in request["trees"]:
        print(json.dumps(boot(tree, request["manager"], request["generators"])), flush=True)


if __name__ == "__main__":
    main()
