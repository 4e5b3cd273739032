"""Today's programs work with what earlier versions left on users' disks: recorded/VERSION/stored.tar.xz.

The node certificates of the first three records expire in December 2036, and their tests fail from then on. `prolong` has given
those of later records 99 years.
"""

import json
import re
import unittest

from places import HERE, Places
from shapes import shape


class StoredFiles(unittest.TestCase):
    """What make-stored made."""

    version = "f6bdaba"
    needs_consent = True

    @classmethod
    def setUpClass(cls):
        cls.places = Places(cls.version)
        cls.addClassCleanup(cls.places.close)

    def setUp(self):
        self.directory = self.enterContext(self.places.directory())

    def run_line(self, line, expected=0):
        """The output of a command line that has to work."""
        status, output, errors = self.places.programs.run(line, self.directory)
        self.assertEqual(status, expected, f"{line}\n{output}{errors}")
        return output

    def files(self, path):
        """Mode and content of every file, by its path."""
        root = self.directory / path
        return {str(file.relative_to(root)): (oct(file.stat().st_mode), file.read_bytes()) for file in root.rglob("*")
                if file.is_file()}

    # Profiles, secrets, results

    def test_old_profiles_have_no_errors(self):
        self.run_line("imagegen check")

    def test_nothing_is_missing_in_an_old_secret_store(self):
        for fleet in ("plasmacloud", "unibus"):
            found = json.loads(self.run_line(f"imagegen secrets --check {fleet} --format json"))["diagnostics"]
            self.assertEqual([finding for finding in found if finding["code"].startswith("CE")], [])

    def test_secrets_adds_what_is_missing_and_replaces_no_key(self):
        before = self.files("secrets")
        gone = ["unibus/keys/cluster-pass", "unibus/homer/homer-routes.key", "unibus/homer/homer-routes.crt"]
        for path in gone:
            (self.directory / "secrets" / path).unlink()
        self.run_line("imagegen secrets unibus")
        self.run_line("imagegen secrets plasmacloud")
        after = self.files("secrets")
        self.assertEqual([path for path in before if path not in after], [])
        self.assertEqual([path for path in before if path not in gone and after[path] != before[path]], [])

    def test_build_keeps_the_files_of_an_old_result(self):
        # Only the flake itself refers to its modules, and earlier versions named those of services after their text.
        before = [path for path in self.files("out") if not re.search("/flake/(modules|services)/", path)]
        self.run_line("imagegen build --all")
        after = self.files("out")
        self.assertEqual([path for path in before if path not in after], [])
        self.run_line("for node in out/*/*/SHA256SUMS; do (cd ${node%/*} && sha256sum --quiet --check SHA256SUMS) || exit; done")

    def test_an_old_result_fails_the_gates_until_it_is_built_again(self):
        self.assertIn("build it again", self.run_line("imagegen diff --fail-on wipe", expected=1))
        self.run_line("imagegen build --all && imagegen diff --fail-on content")

    def disk_layouts(self):
        """The sets and values of each node's disko module that only a new installation can change."""
        setting = r'(?m)^ *(\S+ = \{$|(?:device|type|format|size|label|name|priority|level|vg|pool) = .*)'
        return {path.parent.name: re.findall(setting, path.read_text())
                for path in self.directory.glob("out/*/flake/nodes/*/disko.nix")}

    def test_an_old_result_needs_no_wiped_disk(self):
        before = self.disk_layouts()
        self.assertTrue(before and all(before.values()))
        self.run_line("imagegen build --all")
        self.assertEqual(self.disk_layouts(), before)

    # The boot server

    def boot_script(self, node):
        return (self.directory / f"pxe/current/http/mac/52-54-00-00-01-{node[-2:]}.ipxe").read_text()

    def assert_states_are_kept(self, nonce):
        self.assertNotIn("imagegen.nonce=", self.boot_script("node01"))
        self.assertIn(nonce, self.boot_script("node02"))
        self.assertIn("IMAGEGEN-LOCAL", self.boot_script("node03"))

    def test_publish_keeps_old_generations_and_the_state_of_nodes(self):
        nonce = re.search(r"imagegen\.nonce=\w+", self.boot_script("node02"))[0]
        old = sorted(path.name for path in self.directory.glob("pxe/generations/*"))
        self.run_line("imagegen lint pxe")
        self.run_line("imagegen publish --all --to pxe --ipxe loaders")
        self.assert_states_are_kept(nonce)
        listed = self.run_line("imagegen boot list --to pxe")
        for generation in old:
            self.assertIn(generation, listed)
        self.run_line("imagegen boot rollback --to pxe")
        self.assert_states_are_kept(nonce)
        self.run_line("cd pxe/current && sha256sum --quiet --check SHA256SUMS")

    def test_only_a_command_that_writes_migrates_a_root_and_no_report_is_lost(self):
        before, scripts = self.files("pxe"), self.files("pxe/current/http/mac")
        nonce = re.search(r"nonce=\w+", self.boot_script("node02"))[0]
        listed = json.loads(self.run_line("imagegen boot list --to pxe --format json"))["machines"]
        self.assertEqual([(machine["state"], machine["installed"]) for machine in listed if "name" in machine],
                         [("discover", False), ("armed", False), ("installed", True)])
        self.run_line("imagegen lint pxe && imagegen publish --all --to pxe --ipxe loaders --dry-run")
        self.assertEqual(self.files("pxe"), before)

        output = self.run_line("imagegen boot disarm node01 --to pxe 2>&1")
        self.assertRegex(output, "restart.*reports")
        for path, (_, script) in self.files("pxe/current/http/mac").items():
            if "had no expiry" in output:
                script = re.sub(rb" imagegen\.valid=\S+", b"", script)
            self.assertEqual(*(re.findall(rb"(?m)^(?:kernel|initrd) .*", text) for text in (script, scripts[path][1])))
        self.assert_states_are_kept(nonce)
        (self.directory / "access.log").write_text(f'"GET /report/node02/installed?{nonce} HTTP/1.1"\n')
        self.assertNotIn("restart", self.run_line("imagegen boot reports access.log --to pxe 2>&1"))
        self.assertIn("IMAGEGEN-LOCAL", self.boot_script("node02"))

    # The installer

    def install(self, line, root="node", expected=0):
        """The output of the installer in the node's root."""
        return self.run_line(f"imagegen-install {line} --root $PWD/{root}", expected)

    def active(self, root="node"):
        return json.loads(self.install("status --json", root))["version"]

    def test_an_installed_node_passes_attest_and_rolls_back(self):
        self.assertEqual(self.active(), "0.2.0")
        self.install("attest")
        self.install("rollback --no-start")
        self.assertEqual(self.active(), "0.1.0")
        self.install("attest")

    def test_an_old_bundle_installs(self):
        bundle = "out/unibus/homer/bundle/homer-0.2.0.tar"
        self.install("rollback --no-start")
        self.install(f"verify {bundle}")
        self.install(f"install {bundle} --secrets out/unibus/homer/extra-files --no-start")
        self.assertEqual(self.active(), "0.2.0")

    def test_a_new_bundle_replaces_an_old_release(self):
        fleet = self.directory / "profiles/unibus/fleet.yaml"
        fleet.write_text(fleet.read_text().replace("version: 0.2.0, sequence: 2", "version: 0.3.0, sequence: 3"))
        self.run_line("imagegen build homer")
        self.install("install out/unibus/homer/bundle/homer-0.3.0.tar --secrets out/unibus/homer/extra-files --no-start")
        self.assertEqual(self.active(), "0.3.0")
        self.install("attest")
        self.install("rollback --no-start")
        self.assertEqual(self.active(), "0.2.0")

    def test_a_listed_key_gains_access_to_a_node_of_the_first_version_only_with_consent(self):
        self.run_line("""ssh-keygen -q -t ed25519 -N '' -C lost@laptop -f key; mkdir -p node/root/.ssh
            sed -i "s|^access: {|&authorized-keys: [$(cat key.pub)], |" profiles/unibus/nodes/homer.yaml
            sed -i 's/version: 0.2.0, sequence: 2/version: 0.3.0, sequence: 3/' profiles/unibus/fleet.yaml; imagegen build homer""")
        words = "out/unibus/homer/bundle/homer-0.3.0.tar --secrets out/unibus/homer/extra-files --root $PWD/node"
        key = (self.directory / "key.pub").read_text()
        for own, has_access in ("", False), (f"# {key}", False), (f'command="/bin/true" {key}', False), (key, True):
            (self.directory / "node/root/.ssh/authorized_keys").write_text(own)
            _, _, errors = self.places.programs.run(f"imagegen-install check {words}", self.directory)
            self.assertEqual(bool(re.search("ND052.*lost@laptop", errors)), self.needs_consent and not has_access, errors)
        (self.directory / "node/root/.ssh/authorized_keys").unlink()
        for option, version in ("", "0.2.0" if self.needs_consent else "0.3.0"), ("--skip ND052", "0.3.0"):
            self.places.programs.run(f"imagegen-install install {words} --no-start {option}", self.directory)
            self.assertEqual(self.active(), version)


class ExtendedFiles(StoredFiles):
    """The same from 79f002d6, and what make-extended and make-deployed made."""

    version = "79f002d6"
    remembered = ("shop/last.json", "shop/lease-", "shop/removed")

    def test_a_staged_release_is_installed_with_its_secrets(self):
        staged = json.loads(self.install("status --json", "staged"))["staged"]
        self.install("install third/homer-0.3.0.tar --no-start", "staged")
        self.assertEqual(json.loads(self.install("status --json", "staged"))["active"], staged)
        self.install("attest", "staged")

    def test_an_unconfirmed_release_is_confirmed(self):
        release = json.loads(self.install("status --json", "unconfirmed"))["unconfirmed"]["release"]
        self.install(f"confirm {release}", "unconfirmed")
        self.install("rollback --if-unconfirmed --no-start", "unconfirmed")
        self.assertEqual(self.active("unconfirmed"), "0.3.0")

    def test_an_unconfirmed_release_is_left(self):
        self.install("rollback --if-unconfirmed --no-start", "unconfirmed")
        self.assertEqual(self.active("unconfirmed"), "0.2.0")
        self.install("attest", "unconfirmed")

    def test_a_node_that_was_deployed_takes_a_new_release_and_goes_back(self):
        self.assertEqual((self.directory / "deployed/etc/imagegen/node").read_text(), "shop/node01\n")
        before = self.active("deployed")
        self.run_line("cd team && sed -i 's/version: [0-9.]*, sequence: [0-9]*/version: 0.9.0, sequence: 9/' "
                      "profiles/shop/fleet.yaml && imagegen build node01")
        self.install("install team/out/shop/node01/bundle/node01-0.9.0.tar --no-start --skip ND037", "deployed")
        self.assertEqual(self.active("deployed"), "0.9.0")
        self.install("rollback --no-start", "deployed")
        self.assertEqual(self.active("deployed"), before)
        self.install("attest", "deployed")

    def test_the_last_rollout_is_resumed_or_taken_back(self):
        last = json.loads((self.directory / "team/out/.deploy/shop/last.json").read_text())
        for words, member in (("deploy shop --resume", "release"), ("rollback shop --last", "former")):
            # No node can be reached from a network namespace of its own, so the plan has only the record to go by.
            line = f"cd team && unshare --net --map-root-user imagegen {words} --format json"
            plan = json.loads(self.places.programs.run(line, self.directory)[1])
            self.assertEqual({node["name"]: node["release"] for node in plan["plans"][0]["nodes"]},
                             {node["node"]: node[member] for node in last["nodes"]})

    def test_build_keeps_what_deploy_remembers(self):
        before = self.files("team/out/.deploy")
        self.assertEqual(sorted(re.sub(r"\d+$", "", path) for path in before), sorted(self.remembered))
        self.run_line("cd team && imagegen build --all")
        self.assertEqual(self.files("team/out/.deploy"), before)

    def test_a_rotation_goes_on_where_it_is(self):
        def secrets(words):
            self.run_line(f"cd team && imagegen secrets shop {words}")

        for store, steps in (("trusting", ["sign", "retire"]), ("signing", ["retire"]), ("retired", [])):
            before = self.files(f"team/{store}")
            secrets(f"--secrets {store}")
            self.assertEqual(self.files(f"team/{store}"), before)
            for step in steps:
                secrets(f"--secrets {store} --rotate peers --step {step}")
            secrets(f"--secrets {store} --check")

    def test_a_baseline_hides_the_findings_that_it_lists(self):
        found = json.loads(self.run_line("imagegen lint units/wrong --baseline baseline.json --format json"))
        self.assertEqual([finding for finding in found["diagnostics"] if finding["severity"] != "note"], [])

    def test_reports_of_machines_are_listed(self):
        self.assertIn("52:54:00:00:09:09", self.run_line("imagegen boot list --to pxe"))

    def test_a_boot_test_stays_with_its_files(self):
        proofs = self.files("proved/current/proof")
        self.assertTrue(proofs)
        self.run_line("imagegen boot installed node01 --to proved && imagegen boot disarm node01 --to proved")
        self.assertEqual(self.files("proved/current/proof"), proofs)

    def test_a_marked_disk_keeps_its_owner_and_earlier_orders(self):
        def mark(*words):
            return self.run_line(f"'{HERE}/with-boot-scripts' imagegen-mark disk.img {' '.join(words)}").splitlines()

        first, second, third = "ab" * 16, "cd" * 16, "ef" * 16
        self.assertEqual([line for line in mark() if "NUMBER" not in line],
                         [f"IMAGEGEN-NONCE {second}", "IMAGEGEN-OWNER plasmacloud/node01", "IMAGEGEN-STATE installed",
                          f"IMAGEGEN-FORMER {first}"])
        mark(third, "plasmacloud/node01", "claimed")
        self.assertEqual(mark()[-2:], [f"IMAGEGEN-FORMER {second}", f"IMAGEGEN-FORMER {first}"])


class SharedFiles(ExtendedFiles):
    """The same from aad38e4a, and what make-shared and make-images made. Tests/Rollout/Lab/stored.py boots its hosts."""

    version = "aad38e4a"
    needs_consent = False
    remembered = (*ExtendedFiles.remembered, "shop/.gitignore", "shop/removed-at")
    image_formats = ("qcow2", "raw", "iso")

    def desk(self, words, place="desk"):
        return self.run_line(f"cd {place} && imagegen {words} --identity ../keys/laptop")

    def test_an_encrypted_store_opens_whole_and_stays_as_it_is(self):
        before = self.files("desk/secrets"), self.files("desk/profiles")
        self.desk("secrets desk --check")
        self.assertEqual(self.desk("secrets show token"), "second")
        self.assertEqual(self.desk("operators list").split()[0], "laptop")
        for file in self.directory.glob("desk/secrets/desk/[kn]*/*.age"):
            self.assertTrue(self.desk(f"secrets show desk/{file.parent.name}/{file.stem}"), file)
        self.desk("secrets desk")
        self.assertEqual((self.files("desk/secrets"), self.files("desk/profiles")), before)

    def test_a_removed_operator_stays_out(self):
        status, _, _ = self.places.programs.run("cd desk && imagegen secrets show token --identity ../keys/leaver", self.directory)
        self.assertEqual(status, 1)

    def test_a_plain_store_with_given_and_replaced_values_is_complete(self):
        before = self.files("plain")
        self.run_line("cd desk && imagegen secrets desk --secrets ../plain")
        self.assertEqual(self.files("plain"), before)

    def test_a_store_that_was_set_aside_opens_with_its_key(self):
        self.run_line("cd lost && imagegen secrets desk --check")
        self.run_line("mkdir found && mv lost/secrets/desk.lost-* found/desk")
        self.assertEqual(self.desk("secrets show token --secrets ../found"), "second")

    def test_a_build_keeps_user_data_and_leaves_the_secrets_in_the_store(self):
        user_data = self.files("desk/out/desk/node01/cloud-init")
        self.desk("build")
        self.assertEqual(self.files("desk/out/desk/node01/cloud-init"), user_data)
        self.assertNotIn(b"second", [content for _, content in self.files("desk/out/desk").values()])

    def test_a_node_reads_all_its_kept_releases(self):
        self.assertEqual(len(list(self.directory.glob("desk-host/etc/imagegen/sets/*"))), 4)
        self.install("attest", "desk-host")
        for bundle in self.directory.glob("desk/out/desk/node01/bundle/*.tar"):
            self.install(f"verify {bundle}", "desk-host")
        # A user's own namespace has no numbers but root's, and the rollback makes a file for the app.
        self.run_line("sed -Ei '/^app:/s/:[0-9]+/:0/g' desk-host/etc/passwd desk-host/etc/group")
        before = self.active("desk-host")
        self.install("rollback --no-start", "desk-host")
        self.assertNotEqual(self.active("desk-host"), before)
        self.install("attest", "desk-host")

    def test_a_lock_reaches_the_flake_under_either_name(self):
        lock = (self.directory / "locked/profiles/shop/flake.lock").read_bytes()
        for before in "true", "rm -r out; mv profiles/shop/flake.lock profiles/shop/inputs.lock":
            self.run_line(f"cd locked; {before}; imagegen build shop")
            self.assertEqual((self.directory / "locked/out/shop/flake/flake.lock").read_bytes(), lock)

    def test_an_image_is_known_until_a_machine_has_used_it(self):
        for kind in self.image_formats:
            # The installer is refused after the file has been looked at, and before anything is fetched.
            line = f"cd images && XDG_CACHE_HOME=$PWD/cache imagegen image web1 --format {kind} --installer ../image/bzImage"
            line += " --yes" if kind == "iso" else ""
            self.assertIn("is not a static program", self.places.programs.run(line, self.directory)[2])
            (self.directory / f"images/out/.images/shop/web1.{kind}").touch()
            self.assertIn("is not replaced", self.places.programs.run(line, self.directory)[2])

    def test_a_later_format_is_not_taken_for_damage_or_absence(self):
        for edit, line in [("echo format 2 >>profiles/shop/secret-store.id", "secrets shop"),
                           ("""sed -i 's/"version": 1/"version": 2/' out/.deploy/shop/last.json""", "deploy shop --resume")]:
            status, _, errors = self.places.programs.run(f"cd team && {edit} && imagegen {line}", self.directory)
            self.assertEqual(status, 1)
            self.assertRegex(errors, "has format 2, which imagegen .* is too old to read")

    def test_a_lab_whose_processes_are_gone_is_deleted(self):
        self.run_line("cd lab && unshare --map-root-user --pid --fork --mount-proc imagegen lab down")
        self.assertFalse((self.directory / "lab/out/.lab/hosts").exists())


class ShippedFiles(SharedFiles):
    """The same from 0bc554ba, and what make-shipped made. Tests/Rollout/Lab/stored.py boots the host of yard/."""

    version = "0bc554ba"
    image_formats = ("raw",)
    disk_guard = "probesDisks"
    # This record is made without make-proved.
    test_a_boot_test_stays_with_its_files = None

    def depot(self, words):
        return self.run_line(f"cd depot && imagegen {words}")

    def text(self, path):
        return (self.directory / path).read_text()

    # Stores

    def test_a_store_keeps_its_notes_and_its_identity(self):
        before = self.files("yard/secrets/yard"), self.files("yard/profiles")
        notes = {path.split(".")[1] for path in before[0] if path.startswith(".notes/")}
        self.assertLess({"notes/accepted", "notes/left", "notes/removed", "notes/successor"}, notes)
        for file in self.directory.glob("yard/secrets/yard/[akn]*/*.age"):
            self.assertTrue(self.desk(f"secrets show yard/{file.parent.name}/{file.stem}", "yard"), file)
        self.desk("secrets yard", "yard")
        self.desk("secrets rekey yard", "yard")
        self.assertEqual((self.files("yard/secrets/yard"), self.files("yard/profiles")), before)

    def test_only_what_was_not_accepted_is_reported_of_a_former_operator(self):
        found = self.desk("secrets yard --check --format json", "yard")
        self.assertIn("keys/password", found)
        self.assertNotIn("keys/data-key", found)

    def test_a_password_that_the_identity_lists_is_not_generated_again(self):
        line = "cd yard && rm secrets/yard/keys/late.age secrets/yard/.inventory && imagegen secrets yard --identity ../keys/laptop"
        self.assertIn("error[CE051]", self.places.programs.run(line, self.directory)[2])

    def test_a_first_value_stays_one_when_it_is_sealed_again(self):
        before = self.files("yard/secrets/yard/keys")["late.age"]
        self.desk("operators add keeper ../keys/keeper.pub", "yard")
        self.desk("operators remove keeper", "yard")
        after = self.files("yard/secrets/yard/keys")["late.age"]
        self.assertNotEqual(after, before)
        self.assertRegex(after[1], rb"-> imagegen .* first\n")

    def test_a_second_store_exists_beside_the_first(self):
        before = self.files("depot/staging"), self.files("depot/profiles")
        self.depot("secrets depot --secrets staging")
        self.assertEqual((self.files("depot/staging"), self.files("depot/profiles")), before)

    # Bundles and nodes

    def test_a_locked_image_reaches_a_new_release_without_its_registry(self):
        lock = self.text("depot/profiles/depot/images.lock")
        self.run_line("cd depot && echo second >pages/index && sed -i 's/sequence: 2/sequence: 3/' profiles/depot/fleet.yaml")
        self.depot("build depot")
        self.assertEqual(self.text("depot/profiles/depot/images.lock"), lock)
        self.install_second_release("trees/installed")
        releases = [f"{release}/files" for release in self.directory.glob("trees/installed/var/lib/imagegen/releases/*")]
        self.assertCountEqual([page for files in releases for _, page in self.files(f"{files}/opt/pages").values()], [b"first\n", b"second\n"])
        old, new = (self.files(f"{files}/opt/box/image") for files in releases)
        self.assertIn("index.json", old)
        self.assertEqual(new, old)

    def install_second_release(self, root, options="", expected=0):
        self.install(f"install depot/out/depot/web1/bundle/web1-0.2.0.tar --no-start {options}", root, expected)
        self.assertEqual(self.active(root), "0.2.0")
        self.install("attest", root)

    def test_a_bundle_with_trees_installs_and_goes_back(self):
        self.install_second_release("trees/installed")
        self.install("rollback --no-start", "trees/installed")
        self.assertEqual(self.active("trees/installed"), "0.1.0")
        self.install("attest", "trees/installed")

    def test_an_edit_in_a_tree_is_found(self):
        line = "echo edited | tee trees/installed/var/lib/imagegen/releases/*/files/opt/pages/index"
        _, output, errors = self.places.programs.run(f"{line} && imagegen-install attest --root trees/installed", self.directory)
        self.assertIn("/opt/pages/index", output + errors)

    def test_a_parked_link_returns(self):
        target = (self.directory / "trees/parked/opt/.pages.former~").readlink()
        self.install("recover --no-start", "trees/parked", 33)
        self.assertEqual({path.name: path.readlink() for path in self.directory.glob("trees/parked/opt/*pages*")}, {"pages": target})
        self.install_second_release("trees/parked")

    def test_remove_gives_a_host_its_own_files_also_after_an_interruption(self):
        _, _, errors = self.places.programs.run("imagegen-install eject --no-start --root trees/leaving", self.directory)
        self.assertIn("`remove` has begun", errors)
        for root in "trees/installed", "trees/leaving":
            self.install("remove --no-start", root)
            self.assertEqual(self.text(f"{root}/etc/note"), "of the host")
            self.assertEqual(self.text(f"{root}/etc/hosts"), "10.0.0.1 store1 printer\n")
            self.assertEqual(self.run_line(f"cd {root} && find opt var/lib ! -type d"), "")

    def test_a_host_that_has_left_is_taken_over_again_and_keeps_its_edits(self):
        for root in "trees/removed", "trees/ejected":
            self.run_line(f"install -D -m 644 -t {root}/etc/imagegen/keys.d depot/secrets/depot/keys/release.pub")
            self.install_second_release(root, "--skip ND040", 50)
        self.install("remove --no-start", "trees/removed")
        self.assertEqual(self.text("trees/removed/var/backups/imagegen-edits/etc/note"), "edited")

    def test_a_bundle_of_the_first_format_with_later_members_is_whole(self):
        self.install("verify yard/out/yard/node01/bundle/node01-0.2.0.tar", "yard-host")

    # Orders and disks

    def machine(self, root):
        (machine,) = json.loads(self.text(f"depot/{root}/current/manifest.json"))["plan"]["machines"].values()
        return machine

    def test_a_new_generation_knows_that_an_image_probes_disks(self):
        before = self.machine("probing")
        self.depot("boot installed store1 --to probing")
        self.assertNotEqual(self.machine("probing"), before)
        self.assertTrue(self.machine("probing")[self.disk_guard])

    def test_an_order_keeps_its_terms_and_the_boot_server_its_units(self):
        def order():
            script = self.text("depot/pxe/current/http/mac/52-54-00-00-01-02.ipxe")
            machine = self.machine("pxe")
            return ([machine.get("order", machine)[name] for name in ("valid", "wipe")],
                    [re.search(rf"imagegen\.{name}=\S+", script)[0] for name in ("nonce", "valid", "wipe")])

        before, generation = order(), (self.directory / "depot/pxe/current").readlink()
        self.depot("publish store1 --to pxe --ipxe ../loaders --server 192.168.100.1")
        self.assertNotEqual((self.directory / "depot/pxe/current").readlink(), generation)
        self.assertEqual(order(), before)
        self.assertIn(f"--to {self.directory}/depot/pxe ", self.text("depot/pxe/state/systemd/imagegen-boot-reports.service"))

    def test_the_disks_of_an_image_are_wiped_only_for_its_node(self):
        def decide(node):
            # What imagegen-fit leaves when it has found the profile's disks.
            return self.places.programs.run(f"""mkdir -p run && cp -a images/disks/* . && touch run/twins
                printf 'fleet shop\\nnode {node}\\nsystem main\\n' >run/node
                printf 'main web1.raw /dev/vda\\nsrv web1.srv.raw /dev/vdb\\n' >run/matched; stat -c '%n - %s' *.raw >run/found
                IMAGEGEN_RUN=run IMAGEGEN_NODE=run/node IMAGEGEN_WIPE=srv '{HERE}/with-boot-scripts' imagegen-decide""", self.directory)[:2]

        self.assertEqual(decide("web1"), (0, ""))
        self.assertRegex(decide("web2")[1], "web1.raw belongs to shop/web1.*\nweb1.srv.raw was laid out for another node")


class RackAndBackupFiles(ShippedFiles):
    """The same from ba596261, and what make-rack and make-backups made. Tests/Rollout/Lab/backups.py restores its snapshot."""

    version = "ba596261"
    disk_guard = "readsDisks"
    has_copied_backup_script = True

    def test_the_record_of_a_build_step_vouches_for_its_output(self):
        self.run_line("sed -i 's/output: made/&, inputs: source/' depot/profiles/*/services/web.yaml")
        # The name of a step's directory depends on where the checkout is, so a build has to show the present name.
        self.run_line("""cd depot && mv out/.built/depot/debian-* ../step && imagegen build web1 &&
            step=$(echo out/.built/depot/debian-*) && rm -r $step && mv ../step $step""")
        self.run_line("cd depot && rm -rf server/made && imagegen build web1 && test ! -e server/made")
        self.run_line("cd depot && rm out/.built/depot/debian-*/.record && imagegen build web1 && test -e server/made")

    # Machines

    def test_a_bmc_is_trusted_by_its_stored_key(self):
        line = f"'{HERE}/with-bmc' on imagegen power status 2>&1"
        self.assertRegex(self.run_line(line), r"n1 .* on\n")
        self.assertIn("--pin", self.run_line(f"rm rack/secrets/rack/bmc_keys; {line}", 1))

    def test_an_installation_continues_with_the_machine_that_it_switched_on(self):
        record = self.directory / "rack/out/.deploy/rack/installation.json"
        (machine,) = json.loads(record.read_text())["machines"]
        # The record expires, so the commands run a minute after it was written.
        imagegen = f"'{HERE}/with-bmc' on faketime -m --exclude-monotonic @{machine['switchedAt'] + 60} imagegen"
        self.run_line(f"{imagegen} publish n1 --to pxe --ipxe ../loaders --server 192.0.2.1")
        line = f"{imagegen} install rack --from pxe --ipxe ../loaders --dry-run 2>&1"
        self.assertRegex(self.run_line(line), r"n1 +install\n")
        record.write_text("{")
        self.assertIn("delete it; --again then also wipes", self.run_line(line, 1))
        record.unlink()
        self.assertIn("was found on", self.places.programs.run(line, self.directory)[1])

    def test_a_boot_server_answers_an_earlier_client(self):
        for name, state in ("1-publish", "discover"), ("2-arm", "armed"), ("3-list", "armed"), ("4-installed", "installed"):
            answers = self.depot(f"boot receive --to received <../conversations/{name}.requests")
            recorded = self.text(f"conversations/{name}.answers")
            for old, new in zip(recorded.splitlines(), answers.splitlines(), strict=True):
                self.assertLessEqual(shape(old)[1], shape(new)[1], name)
            (machine,) = json.loads(self.depot("boot list --to received --format json"))["machines"]
            self.assertEqual(machine["state"], state)
        self.depot("lint received")

    def test_a_client_understands_an_earlier_boot_server(self):
        ssh = self.directory / "conversations/ssh"
        ssh.write_text("""#!/bin/sh
            while read -r request && read -r answer <&3; do
              printf '%s\\n' "$request" >>"$CONVERSATION.sent"
              printf '%s\\n' "$answer"
            done 3<"$CONVERSATION.answers"
            """)
        ssh.chmod(0o755)
        for name, words, expected in ("3-list", "list", "store1 .*armed"), ("4-installed", "installed store1", "generation"):
            environment = f"CONVERSATION=conversations/{name} PATH={ssh.parent}:$PATH"
            self.assertRegex(self.run_line(f"{environment} imagegen boot {words} --to pxe1:received 2>&1"), expected)
            self.assertEqual(self.text(f"conversations/{name}.sent"), self.text(f"conversations/{name}.requests"))

    # Backups

    def test_the_profiles_of_init_build_a_release_with_https_and_a_backup(self):
        self.run_line("cd site && echo /srv/restic | imagegen secrets set shop/backup-repository")
        if self.has_copied_backup_script:
            self.assertRegex(self.run_line("cd site && imagegen build shop 2>&1", 1), r"(?s)error\[PR150\].*`builtin: backup`")
            backup = self.directory / "site/profiles/shop/services/backup.yaml"
            backup.write_text(re.sub(r"text: \|\n(      .*\n|\n)+", "builtin: backup\n", backup.read_text()))
        self.run_line("cd site && imagegen build shop")
        content = self.run_line("tar -xOf site/out/shop/web1/bundle/*.tar")
        for text in "imagegen.bundle/4", "shop.example.org", "DIRECTORIES=/var/lib/shop\n", "restic restore":
            self.assertTrue(text in content, text)

    def test_a_node_does_not_take_the_files_of_a_failed_restore_for_its_data(self):
        def lacking_data(root):
            return json.loads(self.install("plan backups/bundle.tar --json", root)).get("lackingData", [])

        self.install("verify backups/bundle.tar", "backups/saved")
        self.assertEqual(lacking_data("backups/saved"), [])
        self.assertIn("/var/lib/shop", lacking_data("backups/restoring"))
        self.run_line("install -D /dev/null backups/restoring/var/lib/shop/upload")
        self.assertIn("/var/lib/shop", lacking_data("backups/restoring"))
        (self.directory / "backups/restoring/var/lib/imagegen/restores").unlink()
        self.assertNotIn("/var/lib/shop", lacking_data("backups/restoring"))


class VaultAndNixOSFiles(RackAndBackupFiles):
    """The same from 1e6b610a, and what make-vault and make-nixos made.

    Tests/Rollout/Lab/backups.py reads its partial snapshot and its record of a failed run, which need restic and a running node.
    """

    version = "1e6b610a"
    has_copied_backup_script = False
    bundle = "vault/out/vault/store1/bundle/store1-0.1.0.tar"

    def read_manifest(self):
        return json.loads(self.run_line(f"tar -xOf {self.bundle} manifest.json"))

    def refusals(self, root, option):
        """The codes of the rules with which a root of the vault refuses the bundle."""
        line = f"imagegen-install check {self.bundle} --root vault-roots/{root} {option}"
        status, _, errors = self.places.programs.run(line, self.directory)
        codes = re.findall(r"refused\[(\w+)\]", errors)
        self.assertEqual(status != 0, bool(codes), errors)
        return codes

    # Bundles and nodes

    def test_a_bundle_of_the_fourth_format_installs(self):
        self.assertEqual(self.read_manifest()["format"], "imagegen.bundle/4")
        self.install(f"install {self.bundle} --no-start --start-empty", "vault-roots/new")
        for root in "vault-roots/new", "vault-roots/installed":
            self.assertEqual(self.active(root), "0.1.0")
            self.install("attest", root)

    def test_a_strict_library_search_refuses_a_node_without_an_indirect_library(self):
        self.assertEqual(self.refusals("new", "--start-empty"), [])
        (self.directory / "vault-roots/new/usr/lib/libsecond.so").unlink()
        self.assertEqual(self.refusals("new", "--start-empty"), ["ND009"])

    def test_only_files_outside_a_kept_mount_are_in_the_way_of_a_restore(self):
        for directory, expected in ("srv/kept/files", []), ("var/lib/archive", ["ND066"]):
            self.run_line(f"cd vault-roots/new && mkdir -m 700 {directory} && touch {directory}/upload")
            self.assertEqual(self.refusals("new", "--restore"), expected)

    def test_a_used_directory_is_recognised_by_its_inode_number(self):
        root = self.directory / "vault-roots/removed"
        self.run_line(f"install -D -m 644 -t {root}/etc/imagegen/keys.d vault/secrets/vault/keys/release.pub")
        record, inode = root / "var/lib/imagegen/used-directories", (root / "var/lib/archive").stat().st_ino
        # An archive does not keep inode numbers, so the test replaces the recorded one.
        for number, expected in (inode, []), (inode + 1, ["ND066"]):
            record.write_text(re.sub(r"^\d+", str(number), record.read_text()))
            self.assertEqual(self.refusals("removed", "--restore"), expected)

    def test_the_probes_of_a_release_judge_the_page_behind_a_redirect(self):
        (probe,) = (unit["health"]["ready"] for unit in self.read_manifest()["units"] if "health" in unit)
        operand = json.dumps({"probe": probe})
        for words in f"probe '{operand}'", "health archive --timeout 1":
            command = f"imagegen-install {words} --root vault-roots/installed 2>&1"
            self.run_line(f"'{HERE}/with-redirect' 200 {command}")
            self.assertIn("/login: 500", self.run_line(f"'{HERE}/with-redirect' 500 {command}", 1))

    # Profiles

    def test_the_keys_about_data_probes_and_scripts_reach_a_new_bundle(self):
        self.run_line("cd vault && rm -r out && imagegen build vault")
        manifest = self.read_manifest()
        # The cache has `has-data: false`.
        self.assertCountEqual([directory for _, directory in manifest["host"]["restore"]], ["srv/kept/files", "var/lib/archive"])
        self.assertEqual([unit["health"]["ready"]["follow_redirects"] for unit in manifest["units"] if "health" in unit], [True])
        self.assertIn("restic restore", self.text("vault/out/vault/store1/files/etc/restic-backup/backup.sh"))

    # NixOS

    def test_the_bundle_of_a_nixos_node_is_whole(self):
        self.install("verify nixos/out/metal/node01/bundle/node01-0.1.0.tar --keys $PWD/nixos/secrets/metal/keys")

    def test_a_build_keeps_the_flake_and_the_bundles_of_a_nixos_fleet(self):
        before = [path for path in self.files("nixos/out") if not re.search("/flake/modules/|/netboot/images/", path)]
        self.assertLessEqual({"metal/flake/nodes/node01/own/site.nix", "metal/node01/bundle/node01-0.1.0.tar"}, set(before))
        self.run_line("cd nixos && imagegen build metal")
        after = self.files("nixos/out")
        self.assertEqual([path for path in before if path not in after], [])

    def test_a_build_recognises_a_boot_image_and_replaces_it(self):
        image = "nixos/out/metal/node01/netboot/images/installer"
        list_overlay = f"bsdtar -tf {image}/node.cpio"
        members = set(self.run_line(list_overlay).splitlines())
        self.assertTrue(members)
        # A build cannot keep this image, whose initrd is a hole.
        self.assertIn("warning[NB048]", self.run_line("cd nixos && imagegen build node01 2>&1"))
        self.assertEqual(self.files(image), {})
        self.run_line("cd nixos && imagegen build node01 --boot-image --kernel ../image/bzImage --modules ../rack/modules")
        self.assertCountEqual(self.files(image), ["bzImage", "initrd", "node.cpio"])
        self.assertLessEqual(members, set(self.run_line(list_overlay).splitlines()))


class MeshAndSiteFiles(VaultAndNixOSFiles):
    """The same from 1f426925, and what make-mesh and make-sites made."""

    version = "1f426925"
    debian_bundle = "mesh/out/mesh/kv1/bundle/kv1-0.1.0.tar"
    nixos_bundle = "mesh/out/mesh/edge/bundle/edge-0.1.0.tar"

    def requirements(self, bundle):
        manifest = json.loads(self.run_line(f"tar -xOf {bundle} manifest.json"))
        self.assertEqual(manifest["format"], "imagegen.bundle/5")
        return manifest["requires"]

    def annex(self, words):
        return self.run_line(f"cd annex && imagegen {words}")

    def plan(self, root):
        return json.loads(self.text(f"annex/{root}/current/manifest.json"))["plan"]

    def write_generation(self, root, words):
        """Runs a command that has to make a new generation from the stored one."""
        current = self.directory / f"annex/{root}/current"
        generation = current.readlink()
        self.annex(f"{words} --to {root}")
        self.assertNotEqual(current.readlink(), generation)

    # Bundles and nodes

    def test_a_bundle_with_named_groups_and_a_range_of_unmanaged_ports_installs(self):
        requirements = self.requirements(self.debian_bundle)
        self.assertEqual([(peer["group"], peer["port"]) for peer in requirements["peers"]], [("kv", 2380), ("kv", 2381)])
        self.assertEqual([(port["port"], port["last"], port["unmanaged"]) for port in requirements["ports"] if "last" in port],
                         [(30000, 30100, True)])
        # The installer encodes what it has read again, and refuses a manifest of which it has lost a member.
        self.install(f"install {self.debian_bundle} --secrets mesh/out/mesh/kv1/extra-files --no-start --start-empty", "mesh-roots/new")
        for root in "mesh-roots/new", "mesh-roots/installed":
            self.assertEqual(self.active(root), "0.1.0")
            self.install("attest", root)
            self.assertFalse(json.loads(self.install(f"plan {self.debian_bundle} --json", root))["changed"])

    def test_a_nixos_bundle_asks_for_its_host_name_programs_and_units(self):
        def refusals():
            line = f"imagegen-install check {self.nixos_bundle} --root mesh-roots/nixos"
            return re.findall(r"refused\[\w+\]: (.*)", self.places.programs.run(line, self.directory)[2])

        nixos = self.requirements(self.nixos_bundle)["nixos"]
        self.assertEqual((nixos["hostname"], nixos["programs"]), ("gateway", ["/bin/sh"]))
        self.assertIn("notes.service", nixos["generated_units"])
        self.assertCountEqual([refusal.split(":")[0] for refusal in refusals()], ["/bin/sh", *nixos["generated_units"]])
        (self.directory / "mesh-roots/nixos/etc/hostname").write_text("edge\n")
        self.assertRegex(refusals()[0], "is for node 'edge'")

    def test_the_secrets_that_first_boot_json_lists_stay_out_of_the_log(self):
        token = self.text("mesh-roots/nixos/etc/nixos/secrets/token").strip()
        line = f"imagegen-install verify {token}.tar --root mesh-roots/nixos"
        self.assertIn("[secret].tar", self.places.programs.run(line, self.directory)[2])
        (self.directory / "mesh-roots/nixos/etc/imagegen/first-boot.json").unlink()
        self.assertIn(token, self.places.programs.run(line, self.directory)[2])

    # NixOS

    def test_a_hold_and_an_unfinished_restore_outlast_an_activation(self):
        script = "activate_hold; describe_hold; describe_data postgresql.service mysql.service"
        self.assertCountEqual(self.run_line(f"'{HERE}/with-nixos-scripts' '{script}'").splitlines(),
                              ["nixos.hold yes", "nixos.held backup-save", "nixos.held notes", "present postgresql.service",
                               "missing mysql.service", "restoring /var/lib/notes"])

    def test_a_build_of_another_node_keeps_the_installer_and_the_modules_of_a_nixos_node(self):
        flake = "mesh/out/mesh/flake"
        node = self.files(f"{flake}/nodes/edge")
        self.assertIn("installer.nix", node)
        # A second NixOS node makes the build write the flake again.
        (self.directory / "mesh/profiles/mesh/nodes/spare.yaml").write_text(json.dumps({
            "node": "spare", "target": {"nixos": "25.11", "distribution": None, "version": None},
            "mac": "52:54:00:00:02:05", "addresses": {"lan": "192.0.2.25"},
            "access": {"authorized-keys": [self.text("keys/laptop.pub").strip()]},
            "disk": {"layout": "single-ext4", "device": "/dev/vda", "size": "20GiB", "volumes": {"root": "rest"}}}))
        self.run_line("cd mesh && imagegen build spare")
        self.assertEqual(self.files(f"{flake}/nodes/edge"), node)
        self.assertIn("configuration.nix", self.files(f"{flake}/nodes/spare"))
        imported = set(re.findall(r"modules/(\S+)", node["modules.nix"][1].decode()))
        self.assertIn("restore-hold.nix", imported)
        self.assertLessEqual({*imported, "node-installers.nix"}, set(self.files(f"{flake}/modules")))

    # Backups

    def test_a_restore_takes_a_partial_snapshot_that_is_consistent(self):
        self.run_line("mkdir -p mesh-backup/lib/kv mesh-backup/lib/notes && cd mesh && rm -r out && imagegen build kv1")
        output = self.run_line(f"'{HERE}/with-backup-script' restore /var/lib/kv /var/lib/notes")
        self.assertRegex(output, "restored snapshot .*partial consistent")
        self.assertEqual({path: content for path, (_, content) in self.files("mesh-backup/lib").items() if "restic" not in path},
                         {"notes/note": b"first\n"})

    # PXE directories

    def test_a_new_generation_keeps_the_settings_of_a_site_and_its_machines(self):
        def site_files():
            return [self.text(f"annex/site/current/dhcp/{name}") for name in ("site-dnsmasq.conf", "site-kea.json")]

        before, files = self.plan("site"), site_files()
        self.assertEqual((before["dhcp"], before["httpPort"], before["formerPorts"]), ("external", 8080, [{"port": 80, "machine": "annex/a1"}]))
        self.write_generation("site", "boot installed a3")
        after = self.plan("site")
        for name in "dhcp", "httpPort", "formerPorts", "loaders":
            self.assertEqual(after[name], before[name])
        self.assertIn("mmx64.efi", after["loaders"])
        for node, machine in before["machines"].items():
            self.assertEqual(after["machines"][node]["wiring"], machine["wiring"])
        self.assertEqual(site_files(), files)
        self.assertCountEqual(re.findall(r"listen (\d+)", self.text("annex/site/current/dhcp/nginx.conf")), ["80", "8080"])

    def test_grub_still_finds_the_disk_of_an_installation_by_its_nonce(self):
        nonce = self.plan("site")["machines"]["annex/a2"]["disk"]["installationNonce"]
        # The generation that armed the machine has the nonce too.
        self.run_line("cd annex/site && find generations -mindepth 1 -maxdepth 1 ! -path $(readlink current) -exec rm -r {} +")
        self.write_generation("site", "boot installed a3")
        self.assertIn(f"regexp {nonce} ", self.run_line("cat annex/site/current/tftp/grub/mac/52:54:00:00:03:02.cfg"))

    def test_a_new_generation_keeps_the_further_cards_of_the_server(self):
        self.write_generation("cards", "boot installed a3")
        self.assertEqual(self.plan("cards")["interfaces"], ["198.51.100.1"])
        self.assertIn("--listen-address=198.51.100.1", self.text("annex/cards/state/systemd/imagegen-boot-dhcp.service"))

    def test_the_reported_address_and_conflict_of_a_machine_are_listed(self):
        machines = json.loads(self.annex("boot list --to site --format json"))["machines"]
        self.assertEqual([machine.get("address") for machine in machines if machine["name"] == "annex/a3"], ["192.0.2.203"])
        self.assertRegex(self.annex("boot list --to site 2>&1"), r"annex/a3: .*192\.0\.2\.33")

    def test_an_installation_without_an_expiry_stays_armed_through_a_new_generation(self):
        for root, checks_disks in ("without-key", False), ("without-expiry", True):
            with self.subTest(root):
                facts = self.run_line(f"bsdtar -xOf annex/{root}/store/sha256/*/*/a1.cpio etc/imagegen/node")
                self.assertEqual("unrecognised refuse" in facts, checks_disks)
                nonce = self.plan(root)["machines"]["annex/a1"]["order"]["nonce"]
                self.write_generation(root, "publish a3 --ipxe ../loaders")
                self.assertIn(f"imagegen.nonce={nonce}", self.text(f"annex/{root}/current/http/mac/52-54-00-00-03-01.ipxe"))
        machines = json.loads(self.annex("boot list --to without-expiry --format json"))["machines"]
        self.assertEqual([(machine["state"], machine.get("expires")) for machine in machines], [("armed", None), ("discover", None)])

    def test_an_installation_that_nobody_meant_to_last_gets_one_day_at_any_write(self):
        def order():
            return self.plan("without-key")["machines"]["annex/a1"]["order"]

        self.assertIn("annex/a1: its pending installation has no expiry", self.annex("boot list --to without-key"))
        self.annex("publish a3 --ipxe ../loaders --to without-key --dry-run")
        self.run_line("cp -a annex/without-key stored")
        for words in "publish a3 --ipxe ../loaders", "boot rollback":
            with self.subTest(words):
                self.run_line("rm -r annex/without-key && cp -a stored annex/without-key")
                self.assertNotIn("valid", order())
                self.assertIn("annex/a1 had no expiry", self.annex(f"{words} --to without-key 2>&1"))
                start, end = order()["valid"]
                self.assertEqual(end - start, 86400)
                self.assertIn(f"imagegen.valid={start}-{end}", self.text("annex/without-key/current/http/mac/52-54-00-00-03-01.ipxe"))
        self.run_line("cd annex && touch log && faketime -m --exclude-monotonic '+25 hours' imagegen boot reports log --to without-key")
        self.assertNotIn("order", self.plan("without-key")["machines"]["annex/a1"])

    def test_an_armed_image_without_the_check_of_additional_disks_is_named_until_it_is_renewed(self):
        warning = "annex/a1: its boot image lacks the check of additional disks"
        for words in "boot list", "publish a3 --ipxe ../loaders":
            self.assertNotIn("additional disks", self.annex(f"{words} --to without-expiry 2>&1"))
            said = self.annex(f"{words} --to without-key 2>&1")
            self.assertIn(warning, said)
        renewal = re.search(f"{warning}.*?run `imagegen ([^`]*)`", said)[1]
        self.assertNotIn("additional disks", self.annex(f"{renewal} --ipxe ../loaders 2>&1"))
        listed = json.loads(self.annex("boot list --to without-key --format json"))
        self.assertEqual((listed["machines"][0]["state"], listed["uncheckedDisks"]), ("armed", []))


if __name__ == "__main__":
    unittest.main()
