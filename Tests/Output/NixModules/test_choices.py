"""A node's own choices decide over interpreters, packages and modules."""

import os
import re
import shutil

from flakes import HAS_NIXOS
from test_directories import ODD, AppCase, LinksCase

WITH_OVERLAY = """systemWith { pkgs = nixpkgs.legacyPackages.x86_64-linux // {
    nodejs_22 = "/patched/nodejs_22"; runCommand = name: _: _: "/patched/${name}"; }; } [ one-services ]"""
if HAS_NIXOS:
    WITH_OVERLAY = """system [ root one-services { nixpkgs.overlays = [ (_: old: {
        nodejs_22 = old.nodejs_22 // { outPath = "/patched/nodejs_22"; };
        runCommand = name: variables: text:
            old.runCommand name variables text // lib.optionalAttrs (name == "shop-server") { outPath = "/patched/${name}"; };
    }) ]; } ]"""


class Choices(AppCase):
    def test_a_script_takes_the_first_interpreter_in_the_path_of_its_service(self):
        self.change("echo '#!/usr/bin/env node' >start; echo '#!/usr/bin/python3 -u' >report")
        self.edit("services/shop.yaml", "user:", "packages: [nodejs_22]\nuser:")
        package = self.package() / "libexec/shop-server"
        self.assertEqual([(package / name).read_text() for name in ("start", "report")],
                         ["#!/usr/bin/env node\n", "#!/usr/bin/env -S python3 -u\n"])
        path, task, programs = self.ask("system [ one-services ]", "systemd.services.shop.path", "systemd.services.shop-report",
                                        "environment.systemPackages")
        self.assertEqual([os.path.basename(entry) for entry in (path[0], *path[-2:])], ["nodejs_22", "nodejs", "python3"])
        self.assertEqual(task["path"], path)
        self.assertNotIn("Environment", task["serviceConfig"])
        self.assertIn("/nix/store/python3", programs)
        self.assertNotIn("NX052", self.imagegen("check"))

    def test_any_script_of_a_program_is_checked_for_an_interpreter_in_a_home_directory(self):
        self.change("echo '#!/home/operator/venv/bin/python3' >report")
        self.assertRegex(self.imagegen("check"), "NX052.*report needs the interpreter .* in a home directory")

    def test_an_interpreter_in_a_home_directory_gets_a_warning(self):
        self.change("echo '#!/home/operator/venv/bin/python3' >start")
        line = re.search('(?s)NX052.*begin the script with "(.*?)"', self.imagegen("check"))[1]
        self.change(f"echo '{line}' >start")
        self.assertNotIn("NX052", self.imagegen("check"))

    def test_programs_come_from_the_packages_of_the_node(self):
        self.edit("services/mailer.yaml", "path: /bin/sh", 'nix: "nixpkgs#nodejs_22", executable: node')
        commands = [f"systemd.services.{name}.serviceConfig.ExecStart" for name in ("mailer", "shop")]
        self.build()
        self.assertEqual([line.startswith("/patched/") for line in self.ask(WITH_OVERLAY, *commands)], [True, True])

    def test_a_node_imports_what_it_or_its_own_modules_use(self):
        def imports(file):
            return re.findall(r"/([a-z-]+)\.nix", file.read_text())

        self.build()
        selection = self.out / "flake/nodes/one/modules.nix"
        self.assertEqual(imports(selection), ["boot-entries", "deploy-access", "disk-checks", "disk-guard",
                                              "first-boot-automation", "one-way-holds", "stale-links"])
        has_unused_option = "(system [ one-services ]) ? imagegen.existingUnits"
        self.assertFalse(self.value(has_unused_option))
        self.change("echo '{ imagegen.vmTest.leaveOut = true; }' >../own.nix; echo 'nix: own.nix' >>../nodes/one.yaml")
        self.build()
        self.assertLess({"closed-ports", "disk-unlock", "disk-wait", "existing-units"}, set(imports(selection)))
        self.assertTrue(self.value(has_unused_option))


class DirectoryLinks(LinksCase):
    def setUp(self):
        super().setUp()
        self.earlier = self.earlier_release("1")
        self.switch(self.earlier[0], prunes=False)
        for name in ODD:
            (self.app / "odd" / name).mkdir(parents=True)
            (self.app / "odd" / name / name).write_text(name)
        self.edit("services/shop.yaml", "user:", "working-directory: /opt/shop\nuser:")

    @staticmethod
    def listing(directory):
        paths = [directory.joinpath(parent, name) for parent, directories, files in os.walk(directory, followlinks=True)
                 for name in directories + files]
        return {str(path.relative_to(directory)): None if path.is_dir() else path.read_text().splitlines()[-1] for path in paths}

    def test_a_directory_is_one_link_until_the_profile_writes_there_and_goes_with_its_app(self):
        first = self.release()
        self.assertEqual((first[0] / "etc/tmpfiles.d/00-nixos.conf").read_text().count("/opt/shop"), 1)
        self.change("rm -r test; echo file >test; rm sync; mkdir sync; echo new >sync/file")
        second = self.release()
        self.edit("services/shop.yaml", "user:", "writes: [/opt/shop/odd/-n]\nuser:")
        writing = self.release()
        for release in first, first, second, self.earlier, first, writing:
            self.assertEqual(self.switch(release[0]), release[1])
            self.assertEqual(self.shop.is_symlink(), release in (first, second))
        self.assertEqual([(self.shop / name).is_symlink() for name in ("public", "odd", "odd/-n", "odd/%%")], [True, False, False, True])
        self.assertEqual(self.switch(first[0]), first[1])
        self.edit("nodes/one.yaml", "[mailer, shop]", "[]")
        self.build()
        self.switch(self.generated())
        self.assertEqual(os.listdir(self.root / "opt"), [])

    def test_what_the_app_has_written_stays_in_place_also_through_a_rollback(self):
        (self.shop / "public/my upload").write_text("mine")
        (self.shop / "cache").mkdir()
        self.change("mkdir -p new/er; echo new >new/er/file; rm -r test")
        current = self.release()
        for system, files in current, current, self.earlier, current:
            self.assertEqual(self.switch(system), files | {"public/my upload": "mine", "cache": None})
        (self.shop / "public/my upload").unlink()
        shutil.rmtree(self.shop / "cache")
        self.assertEqual(self.switch(current[0]), current[1])
        self.assertTrue(self.shop.is_symlink())

    def test_a_file_of_the_app_that_the_release_has_too_is_kept(self):
        (self.shop / "settings").write_text("mine")
        self.change("echo shipped >settings")
        found = self.switch(self.release()[0])
        self.assertEqual((found["settings"], found["settings.imagegen-kept"]), ("shipped", "mine"))
        self.assertEqual(self.switch(self.earlier[0])["settings"], "mine")
