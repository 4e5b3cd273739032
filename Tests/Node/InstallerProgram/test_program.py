"""The built installer on real file systems, by real processes: what a run in the test's own process cannot show.

$IMAGEGEN_INSTALL is the program, $IMAGEGEN_ROUNDS how often two first installs race. Needs root, also that of a user
namespace, and FUSE for one test.
"""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import bundle

PROGRAM = os.environ["IMAGEGEN_INSTALL"]
ROUNDS = int(os.environ.get("IMAGEGEN_ROUNDS", "12"))
ACCOUNT = b"u demo - - /nonexistent\n"


class Program(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        made = tempfile.TemporaryDirectory(prefix="install-program-")
        cls.addClassCleanup(made.cleanup)
        cls.made = pathlib.Path(made.name).resolve()
        key = str(cls.made / "key")
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", key], check=True, stderr=subprocess.DEVNULL)
        identifier = bundle.trust(key, str(cls.made / "keys"))
        for sequence in (1, 2, 3):
            files = {f"opt/demo/{number}": b"%d\n" % (sequence * number) for number in range(sequence, 40)}
            files["usr/lib/sysusers.d/demo.conf"] = ACCOUNT
            bundle.write(str(cls.made / f"{sequence}.tar"), key, identifier, files, sequence, ["demo"])

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="install-program-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name).resolve()
        self.root = self.folder / "root"
        self.make_root(self.root)

    def make_root(self, root):
        """A node that the bundles are for, and that no release was on."""
        for path in ("etc/imagegen", "usr/lib", "opt", "var/lib"):
            (root / path).mkdir(parents=True)
        shutil.copytree(self.made / "keys", root / "etc/imagegen/keys.d")
        (root / "etc/hostname").write_text("magnus\n")
        (root / "etc/os-release").write_text('ID=debian\nVERSION_ID="12"\n')
        (root / "etc/passwd").write_text("root:x:0:0::/root:/bin/sh\n")
        (root / "etc/group").write_text("root:x:0:\n")

    def run_verb(self, *words, directory=None, prefix=(), root=None):
        ran = subprocess.run([*prefix, PROGRAM, *map(str, words), "--root", str(root or self.root)], capture_output=True,
                             text=True, timeout=120, cwd=directory)
        return ran.returncode, ran.stdout + ran.stderr

    def install(self, sequence=1, **more):
        return self.run_verb("install", self.made / f"{sequence}.tar", "--no-start", **more)

    def tree(self, root=None):
        """All names below a root, with what they are."""
        root = root or self.root
        return {str(path.relative_to(root)): os.readlink(path) if path.is_symlink() else path.read_bytes() if path.is_file() else None
                for path in root.rglob("*")}

    # Paths

    def test_every_path_may_be_relative(self):
        (self.folder / "secrets").mkdir()
        shutil.copytree(self.made / "keys", self.folder / "keys")
        shutil.copy(self.made / "1.tar", self.folder)
        shutil.rmtree(self.root / "etc/imagegen/keys.d")
        inner = self.folder / "root/opt"
        for directory, prefix in ((self.folder, ""), (self.folder, "./"), (inner, "../../"), (None, str(self.folder) + "/")):
            with self.subTest(prefix=prefix):
                words = (f"{prefix}1.tar", "--keys", f"{prefix}keys", "--secrets", f"{prefix}secrets")
                for verb in ("verify", "check", "install"):
                    status, said = self.run_verb(verb, *words, "--no-start", directory=directory, root=f"{prefix}root")
                    self.assertEqual(status, 0, f"{verb}: {said}")
                self.assertIn("demo:", (self.root / "etc/passwd").read_text())
                shutil.rmtree(self.root)
                self.make_root(self.root)
                shutil.rmtree(self.root / "etc/imagegen/keys.d")

    def test_keys_that_others_can_replace_are_refused(self):
        keys = self.folder / "keys"
        shutil.copytree(self.made / "keys", keys)
        (keys / "release.pub").chmod(0o666)
        status, said = self.run_verb("verify", self.made / "1.tar", "--keys", keys)
        self.assertEqual((status, f"other users can replace {keys}/release.pub" in said), (15, True), said)

    # The lock

    def test_first_installs_at_once(self):
        for turn in range(ROUNDS):
            root = self.folder / f"root-{turn}"
            self.make_root(root)
            words = [PROGRAM, "install", str(self.made / "1.tar"), "--no-start", "--root", str(root)]
            runs = [subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) for _ in range(4)]
            said = [run.communicate(timeout=120)[0] for run in runs]
            statuses = sorted(run.returncode for run in runs)
            # Who comes later finds the release or, after a second, a run that is still at work.
            self.assertTrue(statuses[0] == 0 and set(statuses) <= {0, 32}, f"turn {turn}: {statuses} {said}")
            self.assertEqual(sum("1.0.0 is installed" in text for text in said), 1, f"turn {turn}: {said}")
            self.assertEqual(self.run_verb("attest", root=root)[0], 0)
            shutil.rmtree(root)

    # File systems

    @unittest.skipUnless(os.path.exists("/dev/fuse"), "this kernel has no FUSE")
    def test_a_file_system_without_rename_flags(self):
        # As NFS and older ZFS: renameat2(2) knows no flags there.
        self.addCleanup(subprocess.run, ["fusermount", "-u", "-z", str(self.folder / "fuse")], stderr=subprocess.DEVNULL)
        (self.folder / "fuse").mkdir()
        subprocess.run(["bindfs", str(self.root), str(self.folder / "fuse")], check=True)
        for sequence in (1, 2):
            status, said = self.install(sequence, root=self.folder / "fuse")
            self.assertEqual(status, 0, said)
        self.assertEqual(self.run_verb("rollback", "--no-start", root=self.folder / "fuse")[0], 0)
        self.assertEqual(self.run_verb("attest", root=self.folder / "fuse")[0], 0)

    def verb(self, name, **more):
        return self.install(**more) if name == "install" else self.run_verb(name, "--no-start", **more)

    def test_verbs_on_roots_without_a_release(self):
        empty = self.folder / "empty"
        empty.mkdir()
        cases = [
            (self.folder / "absent", {"install": 2, "rollback": 2, "recover": 2, "gc": 2}),
            # No key is trusted there.
            (empty, {"install": 15, "rollback": 29, "recover": 0, "gc": 0}),
        ]
        for name, status in (("rollback", 29), ("recover", 0), ("gc", 0)):
            self.assertEqual(self.verb(name)[0], status, name)
        for root, expected in cases:
            for name, status in expected.items():
                with self.subTest(root=root.name, verb=name):
                    before = self.tree(self.folder)
                    self.assertEqual(self.verb(name, root=root)[0], status)
                    self.assertEqual(self.tree(self.folder), before)

    def test_verbs_on_what_is_not_the_installers(self):
        """What others have put into the installer's places stays, and is named."""
        self.assertEqual(self.install()[0], 0)
        state = self.root / "etc/imagegen"

        def replace(path, make):
            def change():
                shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()
                make(path)
            return path, change
        elsewhere = self.folder / "elsewhere"
        elsewhere.mkdir()
        cases = [
            replace(state / "current", lambda path: path.write_text("mine\n")),
            replace(state / "current", lambda path: path.mkdir()),
            replace(state / "current", lambda path: path.symlink_to("/srv")),
            replace(state / "floor", lambda path: path.mkdir()),
            replace(state / "lock", lambda path: path.symlink_to(elsewhere / "lock")),
            replace(state / "sets", lambda path: path.symlink_to(elsewhere)),
            replace(self.root / "var/lib/imagegen", lambda path: path.symlink_to(elsewhere)),
            replace(self.root / "var/lib/imagegen/releases", lambda path: path.write_text("mine\n")),
        ]
        kept = self.folder / "kept"
        shutil.copytree(self.root, kept, symlinks=True)
        for path, change in cases:
            change()
            before = self.tree(self.folder)
            for name in ("install", "rollback", "recover", "gc"):
                with self.subTest(path=path.name, verb=name):
                    status, said = self.verb(name, **({"sequence": 2} if name == "install" else {}))
                    self.assertEqual((status, "/" + str(path.relative_to(self.root)) in said), (12, True), said)
                    self.assertEqual(self.tree(self.folder), before)
            shutil.rmtree(self.root)
            shutil.copytree(kept, self.root, symlinks=True)

    def test_gc_removes_releases_and_nothing_else(self):
        self.assertEqual(self.install()[0], 0)
        mine = [self.root / "etc/imagegen/sets/notes", self.root / "var/lib/imagegen/releases/lost+found"]
        old = self.root / "var/lib/imagegen/releases" / ("0" * 64)
        for path in (*mine, old):
            path.mkdir()
        self.assertEqual(self.run_verb("gc"), (0, f"removed /{old.relative_to(self.root)}\n"))
        self.assertTrue(all(path.exists() for path in mine))

    def test_verbs_on_disks_that_take_nothing(self):
        """Nothing is lost on a disk that is full or read-only, and the status says what is wrong."""
        self.assertEqual([self.install(1)[0], self.install(2)[0]], [0, 0])
        before = self.tree()
        own = ["--map-root-user"] if os.geteuid() else []
        # The verb, and then whether the release is still whole.
        run = 'status=0; "$@" || status=$?; "$1" attest --root "$0" || status=99; exit $status'
        disks = {
            "read-only": 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0"',
            "full": 'mount -t tmpfs -o size=2m none "$0.full" && cp -a "$0/." "$0.full" && mount --bind "$0.full" "$0" '
                    '&& ! head -c 4m /dev/zero >"$0/filler" 2>"$0/filler.log"',
        }
        (self.folder / "root.full").mkdir()
        # Where nothing is to be done, a full disk does not matter, and a rollback has the reserve.
        expected = {"read-only": (31, 31, 31, 31), "full": (23, 0, 0, 0)}
        for disk, script in disks.items():
            for name, status in zip(("install", "rollback", "recover", "gc"), expected[disk]):
                with self.subTest(disk=disk, verb=name):
                    prefix = ["unshare", *own, "--mount", "sh", "-c", f"{script} && {{ {run}; }}", str(self.root)]
                    found, said = self.verb(name, prefix=prefix, **({"sequence": 3} if name == "install" else {}))
                    self.assertEqual(found, status, said)
        self.assertEqual(self.tree(), before)

    def test_what_is_set_aside_stays(self):
        """Files that a release takes the place of are kept beside it, each time under a name of its own."""
        self.assertEqual(self.install()[0], 0)
        file = self.root / "opt/demo/5"
        for text in ("first\n", "second\n"):
            file.unlink()
            file.write_text(text)
            status, said = self.run_verb("install", self.made / "1.tar", "--no-start", "--skip", "ND041")
            self.assertEqual(status, 50, said)
        kept = {path.name: path.read_text() for path in (self.root / "opt/demo").glob("5.*")}
        self.assertEqual(kept, {"5.before-imagegen": "first\n", "5.before-imagegen.2": "second\n"})

    def test_a_directory_in_the_way_is_set_aside_as_a_whole(self):
        (self.root / "opt/demo/5").mkdir(parents=True)
        (self.root / "opt/demo/5/data").write_text("mine\n")
        status, said = self.install()
        self.assertEqual((status, "[ND040]: opt/demo/5:" in said), (29, True), said)
        status, said = self.run_verb("install", self.made / "1.tar", "--no-start", "--skip", "ND040")
        self.assertEqual(status, 50, said)
        self.assertEqual((self.root / "opt/demo/5.before-imagegen/data").read_text(), "mine\n")

    def test_a_damaged_release_is_not_taken_for_none(self):
        self.assertEqual(self.install()[0], 0)
        active = os.readlink(self.root / "etc/imagegen/current")
        (self.root / "etc/imagegen" / active / "manifest.json").unlink()
        before = self.tree()
        for verb in ("status", "attest", "install"):
            status, said = self.run_verb(verb, *([self.made / "2.tar", "--no-start"] if verb == "install" else []))
            self.assertEqual((status, "manifest is missing" in said), (29, True), f"{verb}: {said}")
        self.assertEqual(self.tree(), before)
        self.assertEqual(self.run_verb("install", self.made / "2.tar", "--no-start", "--skip", "ND041")[0], 0)
        self.assertEqual(self.run_verb("attest")[0], 0)

    def test_a_damaged_sequence_floor_allows_no_downgrade_and_blocks_no_rollback(self):
        floor = self.root / "etc/imagegen/floor"
        for sequence in (2, 3):
            self.assertEqual(self.install(sequence)[0], 0)
        for content in (b"", bytes(4096)):
            floor.write_bytes(content)
            status, output = self.install(1)
            self.assertEqual((status, "sequence 1 is lower than 3" in output), (16, True), output)
            status, output = self.run_verb("rollback", "--no-start")
            self.assertEqual((status, floor.read_text()), (0, "3\n"), output)
        floor.write_bytes(b"")
        status, output = self.run_verb("install", self.made / "1.tar", "--no-start", "--allow-downgrade", 1)
        self.assertEqual((status, floor.read_text()), (0, "3\n"), output)

    def test_a_root_that_does_not_run_needs_no_start(self):
        status, said = self.run_verb("install", self.made / "1.tar")
        self.assertEqual((status, "use --no-start" in said), (43, True), said)
        status, said = self.run_verb("status")
        self.assertEqual((status, said.splitlines()[0]), (0, "no release is installed"))
        self.assertFalse((self.root / "opt/demo").exists())

    def test_a_link_on_the_way_to_a_file_is_refused_before_anything_changes(self):
        (self.root / "opt").rmdir()
        (self.folder / "srv").mkdir()
        (self.root / "opt").symlink_to(self.folder / "srv")
        passwd = (self.root / "etc/passwd").read_text()
        status, said = self.install()
        self.assertEqual((status, "[ND042]: opt:" in said), (12, True), said)
        self.assertEqual((self.root / "etc/passwd").read_text(), passwd)


if __name__ == "__main__":
    unittest.main()
