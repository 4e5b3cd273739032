"""A build backend (PEP 517): pip compiles both programs with scripts/build, and installs them as the wheel of scripts/package.

Run as a program, it prints the directory of the compiled programs.
"""

import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("imagegen", "imagegen-install")
# Compiled only in a checkout whose user has asked scripts/build for it.
AARCH64 = "imagegen-install-aarch64"
SWIFT = (6, 2)
# What the scripts call, and the Debian package that has it.
TOOLS = {"bash": "bash", "flock": "util-linux", "strip": "binutils", "readelf": "binutils"}
# All that the programs are compiled from.
SOURCES = ("Package.swift", "Plugins", "Sources", "nix", "scripts")


def output(*words: str | Path) -> str | None:
    """What a program prints; None if it is missing or fails."""
    try:
        result = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    except OSError:
        return None
    return result.stdout.strip() if result.returncode == 0 else None


def swift_fault() -> str | None:
    """What is wrong with the compiler."""
    wanted = f"Swift {SWIFT[0]}.{SWIFT[1]} or later"
    if not shutil.which("swift"):
        return f"{wanted} is missing: there is no `swift` on PATH"
    found = re.search(r"Swift version (\d+)\.(\d+)", output("swift", "--version") or "")
    if not found:
        return f"{wanted} is needed, and `{shutil.which('swift')} --version` fails or names no version of it"
    return f"{wanted} is needed, not {found[1]}.{found[2]}" if (int(found[1]), int(found[2])) < SWIFT else None


def has_header(header: str) -> bool:
    """Asks a C compiler where there is one; Swift brings its own."""
    compiler = shutil.which("clang") or shutil.which("cc")
    if not compiler:
        return Path("/usr/include", header).exists()
    return output(compiler, "-E", "-x", "c", "-include", header, "/dev/null") is not None


def missing_parts() -> dict[str, str]:
    """Headers and programs that this machine lacks, each with its Debian package."""
    headers = re.findall(r"^build +(\S+) +(\S+\.h):", (ROOT / "scripts/packages").read_text(), re.MULTILINE)
    return {**{header: package for package, header in headers if not has_header(header)},
            **{tool: package for tool, package in TOOLS.items() if not shutil.which(tool)}}


def check_machine() -> None:
    """Ends with all that is missing, and how to get it."""
    if (sys.platform, platform.machine()) != ("linux", "x86_64"):
        sys.exit(f"imagegen: cannot be compiled here: it needs Linux on x86_64, not {sys.platform} on {platform.machine()}")
    lines = []
    if fault := swift_fault():
        lines += [f"  {fault}", "    help: install it as https://www.swift.org/install/linux/ says"]
    if parts := missing_parts():
        lines += [f"  headers of C libraries, or programs, are missing: {', '.join(parts)}",
                  f"    help: on Debian and Ubuntu, run `sudo apt install {' '.join(sorted(set(parts.values())))}`"]
    if lines:
        sys.exit("\n".join(["imagegen: cannot be compiled here", *lines,
                            "  the .deb, the tarball and the wheel of docs/start/install.md need no compiler"]))


def kept_programs() -> Path | None:
    """Where the programs of this commit are kept, as pipx builds twice. None if the sources are not those of a commit."""
    git = ("git", "-c", f"safe.directory={ROOT}", "-C", str(ROOT))
    commit = output(*git, "rev-parse", "HEAD") if (ROOT / ".git").exists() else None
    if not commit or output(*git, "status", "--porcelain", "--", *SOURCES) != "":
        return None
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "imagegen/compiled", commit)


def keep(built: Path, kept: Path) -> None:
    """Copies the programs, whole or not at all. They replace those of other commits."""
    try:
        for former in kept.parent.glob("[0-9a-f]" * 8 + "*"):
            shutil.rmtree(former, ignore_errors=True)
        kept.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix=".", dir=kept.parent) as directory:
            stage = Path(directory, "programs")
            stage.mkdir()
            for program in PROGRAMS:
                shutil.copy(built / program, stage)
            if (built / AARCH64).exists():
                shutil.copy(built / AARCH64, stage)
            stage.rename(kept)
    except OSError as error:
        print(f"imagegen: note: the compiled programs are not kept for the next time: {error}", file=sys.stderr)


def script(name: str, *arguments: str | Path) -> str:
    """Runs one of scripts/, and returns what it prints."""
    result = subprocess.run([ROOT / "scripts" / name, *arguments], stdout=subprocess.PIPE, text=True, check=False)
    if result.returncode != 0:
        sys.exit(f"imagegen: scripts/{name} failed with status {result.returncode}; the lines above say why")
    return result.stdout.strip()


def programs() -> Path:
    """The directory with both programs."""
    # In a hook, these name the repository that is being committed to.
    for variable in ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"):
        os.environ.pop(variable, None)
    kept = kept_programs()
    if kept and all((kept / program).exists() for program in PROGRAMS):
        return kept
    check_machine()
    print("imagegen: compiling, which takes many minutes", file=sys.stderr)
    script("build")
    built = ROOT / ".build/release"
    if kept:
        keep(built, kept)
    return built


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: str | None = None) -> str:
    """Writes the wheel, and returns its name."""
    directory = programs()
    os.environ.setdefault("SOURCE_DATE_EPOCH", str(int((directory / "imagegen").stat().st_mtime)))
    with tempfile.TemporaryDirectory() as tree:
        script("package-tree", directory, tree)
        return script("package-wheel", tree, wheel_directory)


if __name__ == "__main__":
    print(programs())
