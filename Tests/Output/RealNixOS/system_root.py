"""Lays out the root of an activated NixOS system from its evaluation. It needs root, to give files their owners.

Nothing of nixpkgs is built, so each of its programs that the system names is a placeholder. The fleet's own packages are
made by their real build commands.
"""

import os
import re
import shutil
import subprocess

import real_nixos

STORE_PATH = r"/nix/store/[^\s\"';]+"


class SystemRoot:
    def __init__(self, path, flake, node):
        self.path, self.flake = path, flake
        self.system = real_nixos.evaluate(
            flake, f"import {real_nixos.HERE}/system-layout.nix lib nixosConfigurations.{node}.config")
        self.users = {name: 900 + number if uid is None else uid for number, (name, uid) in enumerate(self.system["users"].items())}
        self.add_packages()
        self.add_units()
        self.add_etc()
        for link, target in self.system["links"].items():
            self.add_placeholder(target)
            self.link(link, target)
        self.link("/run/current-system", self.system["toplevel"])
        self.link(self.system["toplevel"] + "/sw", self.system["profile"])
        self.at("/root").mkdir()
        if (secrets := flake.parent / node / "extra-files").exists():
            shutil.copytree(secrets, path, dirs_exist_ok=True)
        self.apply_tmpfiles()

    def at(self, path):
        return self.path / path.lstrip("/")

    def write(self, path, text, mode=0o444):
        self.at(path).parent.mkdir(parents=True, exist_ok=True)
        self.at(path).write_text(text)
        self.at(path).chmod(mode)

    def link(self, path, target):
        self.at(path).parent.mkdir(parents=True, exist_ok=True)
        if not os.path.lexists(self.at(path)):
            self.at(path).symlink_to(target)

    def add_placeholder(self, program):
        if not os.path.lexists(self.at(program)) and not program.startswith(self.own_packages):
            self.write(program, "placeholder\n", 0o555)

    def add_packages(self):
        payloads = {payload.name: payload for payload in self.flake.glob("payloads/*/*")}
        own = {package["path"]: package for package in self.system["packages"] if package["name"] in payloads}
        self.own_packages = tuple(own)
        for path, package in own.items():
            # autoPatchelf would only change the loader and the libraries' directories.
            command = "autoPatchelf() { :; }\n" + re.sub(r"/nix/store/[^\s/]+", str(payloads[package["name"]]), package["buildCommand"])
            subprocess.run(["bash", "-ec", command], env=os.environ | {"out": str(self.at(path))}, check=True)
        for package in self.system["packages"]:
            for program in package["programs"]:
                self.add_placeholder(f"{package['path']}/bin/{program}")
        for unit in self.system["units"].values():
            for program in re.findall(rf"(?m)^Exec\w+=[-@+!:\"]*({STORE_PATH})", unit["text"] or ""):
                self.add_placeholder(program)
        for kind, path, *rest in self.system["tmpfiles"]:
            if kind == "L+" and path.startswith("/opt/") and re.fullmatch(STORE_PATH, rest[-1]):
                self.add_placeholder(rest[-1])
        for package in self.system["packages"]:
            for program in self.at(package["path"]).glob("bin/*"):
                self.link(f"{self.system['profile']}/bin/{program.name}", f"{package['path']}/bin/{program.name}")

    def add_units(self):
        directory = next(entry["source"] for entry in self.system["etc"] if entry["target"] == "systemd/system")
        for name, unit in self.system["units"].items():
            file = f"{unit['directory']}/{name}"
            if unit["enable"]:
                self.write(file, unit["text"] or "")
            else:
                self.link(file, "/dev/null")
            is_drop_in = unit["overrideStrategy"] == "asDropin"
            self.link(f"{directory}/{name}.d/overrides.conf" if is_drop_in else f"{directory}/{name}", file)

    def add_etc(self):
        self.link("/etc/static", self.system["etcDirectory"])
        self.write("/etc/NIXOS", "")
        for entry in self.system["etc"]:
            target, text = entry["target"], entry["text"]
            if text is not None:
                self.write(entry["source"], text)
            self.link(f"{self.system['etcDirectory']}/{target}", entry["source"])
            if entry["mode"] == "symlink":
                self.link(f"/etc/{target}", f"/etc/static/{target}")
            elif entry["mode"] == "direct-symlink":
                self.link(f"/etc/{target}", entry["source"])
            elif text is not None:
                self.write(f"/etc/{target}", text, int(entry["mode"], 8))
        self.write("/etc/passwd", "".join(f"{name}:x:{uid}:{uid}::/:/bin/sh\n" for name, uid in self.users.items()), 0o644)

    def apply_tmpfiles(self):
        for line in self.system["tmpfiles"]:
            kind, path, mode, user, _, _, argument = (line + ["-"] * 7)[:7]
            if kind in ("L", "L+"):
                self.link(path, argument)
            elif kind == "z" and self.at(path).is_file():
                if mode != "-":
                    self.at(path).chmod(int(mode, 8))
                os.chown(self.at(path), self.users.get(user, -1), -1)
