"""A program that is a directory: its package, built by Nix, and its links, made by systemd-tmpfiles."""

import json
import os
import shutil
from pathlib import Path

from flakes import HERE, FleetCase

ODD = ["100%a", "%%", "it's", 'a"b', "back\\slash", "x\\x20", "$HOME", "${x}", "[id].js", "*", "-n", ".hidden", "a;b", "#", "~"]


class AppCase(FleetCase):
    def setUp(self):
        super().setUp()
        shutil.rmtree(self.work / "profiles/parts")
        shutil.copytree(HERE / "app", self.work / "profiles/parts")
        self.edit("fleet.yaml", "name: site", "name: parts")
        self.app, self.root = self.work / "profiles/parts/shop", self.work / "root"
        self.call("git", "init", "-q")

    def change(self, script):
        self.call("sh", "-ec", f"cd {self.app}; {script}; git add ..")

    def build(self):
        self.change(":")
        self.imagegen("build parts")

    def package(self):
        self.build()
        return Path(json.loads(self.nix("build", "fleet.packages.x86_64-linux.shop-server").stdout)[0]["outputs"]["out"])


class Package(AppCase):
    def test_only_the_executable_is_among_the_programs_of_the_system_and_yields_to_them(self):
        self.assertEqual(os.listdir(self.package() / "bin"), ["start"])
        self.change("mv start test/run")
        self.edit("services/shop.yaml", "executable: start", "executable: test/run, path: /usr/lib/shop/test/run")
        self.edit("services/shop.yaml", "user:", "environment: {SELF: {program: server}}\nuser:")
        [program] = (self.package() / "bin").iterdir()
        self.assertEqual((program.name, program.read_text()), ("run", (self.app / "test/run").read_text()))
        priority, unit = self.ask("system [ one-services ]", "fleet.packages.x86_64-linux.shop-server.meta.priority",
                                  "systemd.services.shop.serviceConfig")
        self.assertGreater(priority, 10)
        self.assertEqual(unit["ExecStart"], str(program.resolve()))
        self.assertIn("SELF=/run/imagegen-programs/shop-server/bin/test/run", unit["Environment"])

    def test_every_script_finds_its_interpreter_or_check_names_the_package(self):
        lines = {"/bin/bash -e": "/usr/bin/env -S bash -e", " /usr/bin/python3": "/usr/bin/env -S python3",
                 "/usr/bin/awk\t-f": "/usr/bin/env -S awk\t-f", " /usr/bin/php -c /a/b": "/usr/bin/env -S php -c /a/b",
                 "/bin/env A=b bash": "/usr/bin/env -S env A=b bash"}
        lines |= {line: line for line in ("/bin/sh", "/usr/bin/env node", "/usr/bin/env -S A=/b bash", "/opt/own/lua")}
        for name, line in zip(ODD, lines, strict=False):
            (self.app / name).write_text(f"#!{line}\n")
            (self.app / name).chmod(0o755)
        self.change("echo '#!/usr/bin/tclsh' >not-executable; cp /bin/true test")
        package = self.package()
        self.assertEqual([(package / "libexec/shop-server" / name).read_text()[2:-1] for name in ODD[:len(lines)]], list(lines.values()))
        self.assertEqual((package / "patched").read_text().split()[-1], "[*]")
        found = json.loads(self.imagegen("check --format json"))["diagnostics"]
        self.assertEqual(sorted(one["help"].split('"')[1] for one in found if one["code"] == "NX052"), ["nodejs", "php"])
        self.edit("services/shop.yaml", "user:", "packages: [nodejs_22, php]\nuser:")
        self.assertNotIn("NX052", self.imagegen("check"))


class LinksCase(AppCase):
    def setUp(self):
        super().setUp()
        self.shop, self.profiles = self.root / "opt/shop", self.root / "nix/var/nix/profiles"
        self.profiles.mkdir(parents=True)
        (self.root / "run").mkdir()

    def system(self, rules):
        system = self.profiles / f"system-{len(os.listdir(self.profiles))}-link"
        (system / "etc/tmpfiles.d").mkdir(parents=True)
        (system / "etc/tmpfiles.d/00-nixos.conf").write_text("".join(f"{rule}\n" for rule in rules))
        return system

    def generated(self):
        """A system with the rules of the profile, in which a number stands for the app's account."""
        rules, units = self.ask("system [ one-services ]", "systemd.tmpfiles.rules", "builtins.attrNames systemd.services")
        system = self.system(rule.replace(":shop", f":{os.getuid() or 999}") for rule in rules)
        for unit in units:
            self.call("install", "-D", "/dev/null", system / f"etc/systemd/system/{unit}.service")
        return system

    def release(self):
        self.package()
        return self.generated(), self.listing(self.app)

    def earlier_release(self, digit):
        """As version 0.3.0 has made it."""
        package, files = self.work / f"store/{digit * 32}-shop-server", self.listing(self.app)
        shutil.copytree(self.app, package / "bin")
        return self.system(f"L+ /opt/shop/{name} - - - - {package}/bin/{name}" for name, text in files.items() if text), files

    @staticmethod
    def listing(directory):
        """The last line of each file, as the first one may name an interpreter."""
        return {str(path.relative_to(directory)): None if path.is_dir() else path.read_text().splitlines()[-1]
                for path in directory.rglob("*")}

    def switch(self, system, prunes=True):
        if prunes:
            self.call("bash", "-ec", '. "$0"; prune_links "$1"', self.out / "flake/modules/prune-links.sh", system,
                      IMAGEGEN_ROOT=str(self.root))
        for link in (self.root / "run/current-system", self.profiles / "system"):
            self.call("ln", "-sfn", system, link)
        made = self.call("systemd-tmpfiles", "--create", f"--root={self.root}", system / "etc/tmpfiles.d/00-nixos.conf")
        self.assertEqual(made.stderr, "")
        return self.listing(self.shop)


class Links(LinksCase):
    def test_the_directory_has_the_files_of_one_release_and_what_the_app_has_written(self):
        self.change("mkdir -p old/er; echo old >old/er/file")
        collected, _ = self.earlier_release("0")
        self.switch(collected, prunes=False)
        self.change("rm -r old")
        earlier = self.earlier_release("1")
        self.switch(earlier[0], prunes=False)
        shutil.rmtree(collected / "etc")
        (self.shop / "public/upload").write_text("mine")
        tool = self.work / f"store/{'2' * 32}-tool/bin/tool"
        self.call("install", "-D", self.shop / "public/upload", tool)
        (self.shop / "tool").symlink_to(tool)
        first = self.release()
        self.change("rm -r public/* test; mkdir public/help; echo file >test")
        for name in ODD:
            (self.app / "public/help" / name).write_text(name)
        second = self.release()
        written = {"public": None, "public/upload": "mine", "tool": "mine"}
        for system, files in (second, second, first, second, earlier, first):
            self.assertEqual(self.switch(system), files | written)

        (self.shop / "test/log").write_text("mine")
        self.assertEqual(self.switch(second[0])["test.imagegen-kept/log"], "mine")
        self.assertEqual(self.switch(first[0]), first[1] | written | {"test/log": "mine"})
        (self.shop / "test/log").unlink()

        self.edit("nodes/one.yaml", "[mailer, shop]", "[]")
        self.build()
        self.assertEqual(self.switch(self.generated()), written)
        self.assertEqual(os.listdir(self.root / "run/imagegen-programs"), [])

    def test_an_app_may_own_its_directory_but_cannot_lead_root_out_of_it(self):
        self.edit("services/shop.yaml", "user:", "writes: [/opt/shop]\nuser:")
        system, files = self.release()
        self.assertEqual(self.switch(system), files)
        (self.shop / "public").rename(self.root / "elsewhere")
        (self.shop / "public").symlink_to(self.root / "elsewhere")
        self.switch(self.system([]))
        self.assertEqual((os.listdir(self.shop), len(os.listdir(self.root / "elsewhere"))), (["public"], 2))

    def test_the_link_to_a_configuration_file_goes_with_it(self):
        self.build()
        self.switch(self.system(["'L+' '/opt/other/a.conf' '-' '-' '-' '-' /etc/imagegen/opt/other/a.conf"]))
        self.assertTrue((self.root / "opt/other/a.conf").is_symlink())
        self.switch(self.system([]))
        self.assertEqual(os.listdir(self.root / "opt"), [])
