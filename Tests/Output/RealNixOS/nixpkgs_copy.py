"""Makes the copy of $NIXOS_SOURCE that tests evaluate.

A whole nixpkgs is copied unchanged. The small one that Tests/suites.toml names needs two repairs: its owner has commented
out most of the list of modules, and some copies lack Haskell's package list, which is the largest file.

With $WITHOUT_SCRIPTED_INITRD, the copy stands in for NixOS 26.11, which has removed `boot.initrd.systemd.enable`.
"""

import fcntl
import functools
import hashlib
import os
import pathlib
import re
import shutil

HERE = pathlib.Path(__file__).resolve().parent
COPIES = HERE.parents[2] / ".build/nixpkgs-copies"
MODULE_LIST = "nixos/modules/module-list.nix"
HASKELL_PACKAGES = "pkgs/development/haskell-modules/hackage-packages.nix"
PACKAGE_SET = "pkgs/top-level/default.nix"
HAS_SCRIPTED_INITRD = not os.environ.get("WITHOUT_SCRIPTED_INITRD")
REMOVAL = '(lib.mkRemovedOptionModule [ "boot" "initrd" "systemd" "enable" ] "The initrd always runs systemd.")'
# These modules have shorter names for `config.boot.initrd.systemd`.
INITRD_REFERENCES = {f"system/boot/{name}.nix": r"\bsystemd" for name in ("clevis", "luksroot")} | {
    f"system/boot/systemd/{name}.nix": r"\binitrd\.systemd|\bcfg" for name in ("fido2", "initrd", "tpm2")}


def find_source(variable, *required_files):
    """Returns the directory that an environment variable names, or raises an error that says where to get it."""
    advice = f"Tests/suites.toml says under [inputs] where to get {variable}"
    if not os.environ.get(variable):
        raise FileNotFoundError(f"${variable} is not set; {advice}")
    directory = pathlib.Path(os.environ[variable]).resolve()
    for name in required_files:
        if not (directory / name).exists():
            raise FileNotFoundError(f"${variable} names {directory}, which has no {name}; {advice}")
    return directory


def fingerprint(source):
    """Returns a text that changes with any file of the source, and with the repairs."""
    digest = hashlib.sha256(pathlib.Path(__file__).read_bytes() + (HERE / "without-haskell.nix").read_bytes())
    for directory, subdirectories, files in os.walk(source):
        subdirectories[:] = sorted(set(subdirectories) - {".git"})
        for name in sorted(files):
            status = os.lstat(f"{directory}/{name}")
            digest.update(os.fsencode(f"{directory}/{name} {status.st_size} {status.st_mtime_ns}\n"))
    return digest.hexdigest()[:16]


def copy_with_repairs(source, copy):
    shutil.copytree(source, copy, symlinks=True, ignore=shutil.ignore_patterns(".git"))
    # A source in the Nix store is read-only.
    for directory, _, _ in os.walk(copy):
        os.chmod(directory, 0o755)
    modules = (copy / MODULE_LIST).read_text()
    restored, count = re.subn(r"(?m)^( *)#(?=\./)", r"\1", modules)
    if count > len(modules.splitlines()) / 2:
        (copy / MODULE_LIST).unlink()
        (copy / MODULE_LIST).write_text(restored)
    if not (copy / HASKELL_PACKAGES).exists():
        (copy / PACKAGE_SET).rename((copy / PACKAGE_SET).with_name("original-default.nix"))
        shutil.copy(HERE / "without-haskell.nix", copy / PACKAGE_SET)


def remove_initrd_option(copy):
    """Gives the option a private name in NixOS's own modules, and declares the former name as removed."""
    for file in (copy / "nixos/modules").rglob("*.nix"):
        text = file.read_text()
        references = INITRD_REFERENCES.get(file.relative_to(copy / "nixos/modules").as_posix(), r"\binitrd\.systemd")
        changed = re.sub(rf"({references})\.enable\b", r"\1.privateEnable", text)
        if 'enable = mkEnableOption "systemd in initrd"' in text:
            changed = changed.replace('enable = mkEnableOption "systemd in initrd"', 'privateEnable = mkEnableOption "systemd in initrd"')
            changed = changed.replace("\n  imports = [", f"\n  imports = [ {REMOVAL}", 1)
        if changed != text:
            file.unlink()
            file.write_text(changed)


@functools.cache
def nixpkgs_directory(has_scripted_initrd=HAS_SCRIPTED_INITRD):
    """Returns the directory of the copy, which is kept for later runs."""
    source = find_source("NIXOS_SOURCE", "flake.nix", "lib/default.nix", MODULE_LIST, PACKAGE_SET)
    directory = COPIES / (fingerprint(source) + ("" if has_scripted_initrd else "-without-scripted-initrd"))
    COPIES.mkdir(parents=True, exist_ok=True)
    with (COPIES / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not directory.exists():
            unfinished = COPIES / "unfinished"
            if unfinished.exists():
                shutil.rmtree(unfinished)
            copy_with_repairs(source, unfinished)
            if not has_scripted_initrd:
                remove_initrd_option(unfinished)
            unfinished.rename(directory)
    return directory
