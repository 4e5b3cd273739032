"""Runs the units, scripts and files of a system from the real nixpkgs on a lab host.

Nothing of nixpkgs is built. A package that the system names has the programs of the same Debian package, so a PATH has
only the programs that it has on NixOS. The switch, the activation and the boot loader are the stand-ins of the lab.
"""

import json
import re
import shlex
import shutil
import sys

from real_nixos import HERE, ROOT, evaluate

sys.path.append(str(ROOT / "Tests/Rollout/Lab"))

import nixos_hosts
from lab import HERE as LAB

# The Debian packages that stand in for those of nixpkgs.
DEBIAN_PACKAGES = {
    "bash-interactive": "bash", "coreutils": "coreutils", "coreutils-full": "coreutils", "diffutils": "diffutils",
    "findutils": "findutils", "gnugrep": "grep", "gnused": "sed", "jq": "jq", "openssh": "openssh-client",
    "postgresql-and-plugins": "postgresql-17 postgresql-client-17", "python3": "python3-minimal", "restic": "restic",
    "sqlite": "sqlite3", "systemd": "systemd", "util-linux": "util-linux mount",
}
FLAKE = """{ outputs = _: { nixosConfigurations.NODE = import ./system.nix { modules = [ {
  networking.hostName = "NODE";
  system.activationScripts.all = builtins.readFile ./activation;
  system.systemBuilderCommands = "rm -r $out/sw; cp -a ${./tree}/. $out";
} ]; }; }; }"""


def write_command(path, text):
    return f"mkdir -p $(dirname {path}); printf %s {shlex.quote(text)} >{path}; chmod +x {path}"


class EvaluatedHost:
    def __init__(self, lab, node, pattern):
        """The host gets the units, files, accounts and tmpfiles.d rules whose names contain the regular expression."""
        self.lab, self.node, self.pattern = lab, node, pattern
        self.flake = lab.directory / "evaluated"
        self.system = {}

    def install_database(self):
        """Installs the programs of PostgreSQL and of the backup, without Debian's units for them."""
        self.lab.on(self.node, """set -e; mkdir -p /etc/postgresql-common; echo create_main_cluster=false >/etc/postgresql-common/createcluster.conf
            apt-get -q update; DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install jq openssh-client postgresql restic sqlite3
            systemctl disable --now postgresql; rm /usr/lib/systemd/system/postgresql*.service /usr/lib/systemd/system-generators/postgresql*""")

    def evaluate(self):
        """Builds the fleet, puts the system's packages on the host, and prepares the flake that `deploy` gets."""
        self.lab.run(f"git add profiles; imagegen build {self.lab.fleet}")
        generated = self.lab.project / f"out/{self.lab.fleet}/flake"
        self.system = evaluate(generated, f'import {HERE}/host-system.nix lib nixosConfigurations.{self.node}.config "{self.pattern}"')
        shutil.rmtree(self.flake, ignore_errors=True)
        shutil.copytree(LAB / "nixpkgs", self.flake)
        (self.flake / "flake.nix").write_text(FLAKE.replace("NODE", self.node))
        self.write_tree(self.add_store_paths(generated))
        accounts = "".join(f"id {user} >/dev/null 2>&1 || useradd --system --user-group {user}\n" for user in self.system["users"])
        (self.flake / "activation").write_text(f"{accounts}{self.system['hold']}\nsystemd-tmpfiles --create 00-nixos.conf || :\n")

    def add_store_paths(self, generated):
        """Returns the paths of the programs in the system's profile."""
        commands, directories = ["set -e; autoPatchelf() { :; }; patchShebangs() { :; }"], []
        self.lab.run(f"cp -rT {generated}/payloads {self.lab.hosts.root(self.node)}/tmp/payloads.{self.lab.sequence}")
        payloads = {payload.name: payload.relative_to(generated / "payloads") for payload in generated.glob("payloads/*/*")}
        for package in {package["path"]: package for package in self.system["packages"]}.values():
            name, directory = package["name"], package["programs"] + "/bin"
            if name in payloads:
                command = re.sub(r"/nix/store/[^\s/]+", f"/tmp/payloads.{self.lab.sequence}/{payloads[name]}", package["buildCommand"])
                commands.append(f"out={package['path']}; [ -e $out ] || ({command})")
            elif name in DEBIAN_PACKAGES:
                commands.append(f"mkdir -p {directory}; dpkg -L {DEBIAN_PACKAGES[name]} | grep -E '/s?bin/.' | xargs ln -sft {directory}")
            else:
                continue
            if package["path"] in self.system["profile"]:
                directories.append(directory)
        for script in self.system["scripts"]:
            commands.append(write_command(script["command"].split()[0], "#!/bin/bash\nset -e\n" + script["text"]))
        if "postgresql.service" in self.system["units"]:
            commands += self.postgresql_settings()
        return self.lab.on(self.node, "bash", text="\n".join([*commands, f"find {' '.join(directories)} -mindepth 1"])).split()

    def postgresql_settings(self):
        """Returns the commands that write postgresql.conf, and the two files that it names."""
        settings = self.system["postgresql"]
        path = re.search(r'/nix/store/[^"]*/postgresql.conf', json.dumps(self.system["scripts"]))[0]
        lines = [f"{key} = '{value}'\n" for key, value in settings.items() if value is not None]
        return [write_command(path, "".join(lines)), write_command(settings["hba_file"], "local all all peer\n"),
                write_command(settings["ident_file"], "")]

    def write_tree(self, programs):
        tree = self.flake / "tree"
        files = self.system["etc"] | {"tmpfiles.d/00-nixos.conf": "\n".join(self.system["tmpfiles"]) + "\n"}
        # On NixOS, /bin has nothing but sh.
        files |= {f"systemd/system/{name}": re.sub(r'(?m):/bin("?)$', r"\1", unit["text"]) for name, unit in self.system["units"].items()}
        links = {f"sw/bin/{program.split('/')[-1]}": program for program in programs}
        for name, unit in self.system["units"].items():
            for option, suffix in (("wantedBy", "wants"), ("requiredBy", "requires")):
                links |= {f"etc/systemd/system/{parent}.{suffix}/{name}": f"../{name}" for parent in unit[option]}
        for name, text in files.items():
            (tree / "etc" / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / "etc" / name).write_text(text)
        for name, target in links.items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).symlink_to(target)

    def install(self):
        """Installs the host for the first time, with the files that nixos-anywhere would bring."""
        lab = self.lab
        self.evaluate()
        lab.run(f"cp -r out/{lab.fleet}/{self.node}/extra-files/. {lab.hosts.root(self.node)}")
        nixos_hosts.install(lab, self.flake, [self.node])
        lab.program("nix", f'case $* in *nixosConfigurations*) cd {self.flake} ;; esac; exec {LAB}/nix "$@"')

    def enter(self):
        """Activates the system as nixos-enter does, for an installation or a rescue, and then boots the host."""
        self.lab.on(self.node, f"IN_NIXOS_ENTER=1 {nixos_hosts.PROFILE}/activate")
        self.boot()

    def boot(self):
        self.lab.power_cycle(self.node)
        self.lab.on(self.node, "systemctl is-system-running --wait || true")
