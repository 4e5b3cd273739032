"""No secret reaches git, a bundle, another user or a plain disk unasked. git is the judge of what it would take."""

import hashlib
import json
import re

from small_fleet import INPUTS, MACHINE
from test_data_defaults import EditCase

GIT = "git -c user.name=Operator -c user.email=operator@example.org"
TOKEN = "made-up-token-123456"
APP = "credentials: {token: {secret: token}}\ncommand: [{program: main}]\nprogram:\n  main:\n    executable: start\n"


class SecretCase(EditCase):
    def setUp(self):
        super().setUp()
        self.add("fleet.yaml", "secrets: {token: {kind: given}}")
        self.write_node("services: [app]")
        self.write("service", "app", APP + "    source: ../../app")
        self.type(f"""mkdir app; printf '#!/bin/sh\\nexec sleep infinity\\n' >app/start; chmod +x app/start
            git init -q; git add app profiles; {GIT} commit -qm Start
            printf {TOKEN} | imagegen secrets set token; imagegen secrets shop""")


class Git(SecretCase):
    def addable_secrets(self):
        return re.findall(r"'((?:secrets|out)/shop/.*)'", self.type("git add --all --dry-run"))

    def test_both_directories_stay_ignored_after_ordinary_commands(self):
        self.type("imagegen build")
        commit = f"git add --all; {GIT} commit -qm Second"
        for command in "git clean -fd", f"{GIT} stash -u", f"imagegen build; touch notes; {commit}; git checkout -q HEAD~":
            self.type(command)
            self.assertEqual(self.addable_secrets(), [], command)
            self.assertEqual(self.type("imagegen secrets show token").strip(), TOKEN)

    def test_a_build_hides_what_an_earlier_version_has_written(self):
        self.type("imagegen build; rm {out,secrets}/.gitignore {out,secrets}/shop/.gitignore")
        self.assertNotEqual(self.addable_secrets(), [])
        self.type("imagegen build")
        self.assertEqual(self.addable_secrets(), [])

    def test_a_build_that_meets_errors_hides_it_too(self):
        self.type("imagegen build; rm {out,secrets}/.gitignore {out,secrets}/shop/.gitignore; chmod 644 out/shop/n1/{manifest.json,SHA256SUMS}")
        self.add("services/app.yaml", "misspelt: true")
        self.type("imagegen build", 1)
        self.assertEqual(self.addable_secrets(), [])
        self.assertEqual(self.type("stat -c %a out/shop/n1/{manifest.json,SHA256SUMS}").split(), ["600", "600"])

    def test_a_build_that_meets_a_foreign_file_hides_the_secrets_beside_it(self):
        self.type("imagegen build; rm out/.gitignore out/shop/.gitignore; echo mine >out/shop/notes.txt")
        self.type("imagegen build", 1)
        self.assertIn("out/shop/notes.txt", self.addable_secrets())
        self.assertNotRegex(" ".join(self.addable_secrets()), "extra-files|manifest.json")

    def test_a_store_that_cannot_be_hidden_fails_the_build_unless_git_ignores_it_anyway(self):
        self.type("rm secrets/.gitignore secrets/shop/.gitignore")
        build = "unshare --map-root-user --mount sh -ec 'mount --bind -o ro secrets secrets; imagegen build'"
        self.assertIn("secrets/shop/.gitignore", self.type(build, 3))
        self.type("echo /secrets/ >.gitignore; " + build)

    def test_a_tracked_secret_is_an_error_that_stops_no_emergency_command(self):
        self.type("imagegen build")
        for directory in "secrets/shop", "out/shop":
            self.type(f"git add --force {directory}")
            self.assertIn("error[CE064]", self.type("imagegen build", 1))
            self.type("imagegen secrets shop; imagegen secrets show token")
            self.assertNotIn("error[CE064]", self.type("! imagegen deploy shop --secrets-only --dry-run"))
            self.type(self.edits("CE064")[0])
            self.assert_passes()

    def test_public_files_and_an_encrypted_store_can_be_committed(self):
        self.type("git add --force secrets/shop/keys/release.pub")
        self.assert_passes()
        self.type("""mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
            imagegen operators add first .ssh/id_ed25519.pub; git add secrets""")
        self.assertIn("secrets/shop/keys/token.age", self.type("git ls-files"))
        self.assert_passes()

    def test_output_that_the_user_commits_lacks_only_what_is_private(self):
        self.type("mkdir out; echo '!/shop/' >out/.gitignore; imagegen build")
        addable = self.addable_secrets()
        self.assertIn("out/shop/n1/units/app.service", addable)
        self.assertEqual([path for path in addable if re.search("extra-files|n1/(manifest.json|SHA256SUMS)", path)], [])

    def test_no_other_user_can_read_the_digest_of_a_secret(self):
        self.type("imagegen build")
        digest = hashlib.sha256(TOKEN.encode()).hexdigest()
        self.assertEqual(self.type(f"find out secrets -type f -perm -o=r -exec grep -l {digest} {{}} + || true"), "")
        self.type("cd out/shop/n1; sha256sum --check --quiet SHA256SUMS")


class ShippedFiles(SecretCase):
    def refuse_and_follow(self, code):
        said = self.type("imagegen build", 1)
        self.assertIn(f"error[{code}]", said)
        self.assertFalse((self.path / "out/shop").exists())
        self.add("services/app.yaml", "    " + re.search("`(public: .*?)`", said)[1])
        self.type("imagegen build; rm -r out")

    def use_payload(self):
        self.write("service", "app", APP + "    payload: app")
        self.type("mv app profiles/shop/app")
        self.add("services/app.yaml", "    sha256: " + re.search(r"set sha256 to (\w+)", self.type("imagegen check", 1))[1])

    def test_a_stored_secret_in_a_source(self):
        self.type(f"echo 'TOKEN = \"{TOKEN}\"' >'app/my settings.py'; git add app")
        self.refuse_and_follow("FL082")

    def test_a_stored_secret_in_the_output_of_a_step(self):
        self.add("services/app.yaml", "    build: {command: [sh, -ec, 'mkdir dist; cp start dist; cp ../token dist/a'], output: dist}")
        self.type(f"echo 'key={TOKEN}' >token; git add token")
        self.refuse_and_follow("FL082")

    def test_a_stored_secret_in_a_payload(self):
        self.type(f"echo 'TOKEN = {TOKEN}' >app/settings.ini")
        self.use_payload()
        self.refuse_and_follow("FL082")

    def test_a_private_key_in_a_payload(self):
        self.type("ssh-keygen -q -t ed25519 -N '' -f app/key")
        self.use_payload()
        self.refuse_and_follow("FL086")

    def test_one_public_file_excuses_no_other(self):
        self.type("echo A=1 >app/.env; ssh-keygen -q -t ed25519 -N '' -f app/key; git add app")
        self.add("services/app.yaml", "    public: [key]")
        self.assertEqual(self.edits("FL082")[-2], "public: [key, .env]")


class EncryptedDisks(EditCase):
    DATA = "disks: {data: {device: /dev/disk/by-id/virtio-data, size: 20GiB, volumes: {data: rest}}}, "

    def describe(self, keys, layout="single-ext4"):
        self.write_fleet(MACHINE.replace("layout: single-ext4, ", f"layout: {layout}, {keys}"))
        self.add("fleet.yaml", INPUTS + "secrets: {disk: {kind: password}}")
        self.write_node("")

    def encrypted_devices(self):
        self.type("imagegen secrets shop; imagegen build")
        return re.findall(r'name = "(crypt[^"]*)"', (self.path / "out/shop/flake/nodes/n1/disko.nix").read_text())

    def test_a_data_disk_is_encrypted_or_declared_plain(self):
        self.describe("encryption: {secret: disk}, " + self.DATA)
        encrypt, keep_plain = self.edits("DK028")
        self.edit("fleet.yaml", "volumes: {data", keep_plain + ", volumes: {data")
        self.assertEqual(self.encrypted_devices(), ["crypt-root"])
        self.edit("fleet.yaml", keep_plain, encrypt)
        self.assertEqual(sorted(self.encrypted_devices()), ["crypt-data", "crypt-root"])

    def test_a_disk_with_a_format_of_its_own_counts_too(self):
        disk = self.DATA.replace("volumes: {data: rest}", "format: ext4, mount: /srv")
        self.describe("encryption: {secret: disk}, " + disk)
        self.edit("fleet.yaml", "format:", self.edits("DK028")[-1] + ", format:")
        self.assert_passes()

    def test_swap_beside_encrypted_zfs_is_encrypted_or_declared_plain(self):
        keys = "encryption: {secret: disk, type: zfs}, swap: 1GiB, "
        self.describe(keys, "zfs")
        self.edit("fleet.yaml", "root: rest", "root: shared")
        for edit in self.edits("DK028"):
            self.describe(keys.replace("swap: 1GiB", edit), "zfs")
            self.edit("fleet.yaml", "root: rest", "root: shared")
            self.assert_passes()

    def test_encrypt_needs_a_passphrase(self):
        self.describe(self.DATA.replace("volumes:", "encrypt: true, volumes:"))
        findings = json.loads(self.type("imagegen check --format json 2>/dev/null", 1))["diagnostics"]
        self.assertIn("the node has no passphrase for disk data", [finding["message"] for finding in findings])
