"""Runs that are killed before each of their writes, or whose disk is full at each."""

import itertools

from checkout import Checkout, StoreCase

WRITES = ["write", "mkdir,mkdirat", "rename,renameat", "renameat2", "unlink,unlinkat"]


class Faults(StoreCase):
    def faults(self, words, calls, fault):
        """Stops after each run in which another of the calls has met the fault. strace counts each call by itself."""
        self.one.run("mkdir ~/before; cp -a secrets profiles .gitignore ~/before")
        for call in calls:
            for number in itertools.count(1):
                self.one.run("rm -rf secrets profiles .gitignore*; cp -a ~/before/. .")
                result = self.one.shell(f"strace -o ~/trace -e {call} -e inject={call}:{fault}:when={number} imagegen {words} -q")
                if result.returncode == 0:
                    break
                self.assertRegex((self.one.home / "trace").read_text(), "INJECTED|killed by SIGKILL", result.stderr)
                yield result

    def assert_readable(self, operator):
        shown = operator.output("cd $KEYS/one/project" + "".join(f"; imagegen secrets show shop/{name}" for name in self.values))
        self.assertEqual(shown, b"".join(self.values.values()))

    def test_a_killed_conversion_loses_nothing_and_can_be_repeated(self):
        words, plain = "operators add one $KEYS/one.pub", set()
        for _ in self.faults(words, WRITES, "signal=KILL"):
            self.assert_readable(self.one)
            plain.add(len(self.one.private()))
            taken = self.one.run("git ls-files --others --exclude-standard").split()
            self.assertFalse({f"secrets/shop/{name}" for name in self.values} & set(taken))
            self.assertNotIn("git ignores", self.one.run(f"imagegen {words}; imagegen secrets --check"))
            self.assertEqual(self.one.private(), {})
        self.assertEqual(plain, set(range(len(self.values) + 1)))

    def test_a_killed_removal_loses_nothing_and_another_operator_can_finish_it(self):
        Checkout(self.root, "three")
        self.seal("two", "three")
        self.one.run("imagegen operators key > ~/old")
        count = 0
        for _ in self.faults("operators remove three", WRITES, "signal=KILL"):
            count += 1
            self.assert_readable(self.two)
            self.two.run("cd $KEYS/one/project; imagegen operators remove three")
            self.assertIn("three could read secret token", self.one.run("imagegen secrets --check --identity ~/.ssh/id_ed25519"))
            self.one.run("for file in secrets/shop/*/*.age; do if age -d -i ~/old $file; then exit 1; fi; done")
        self.assertGreater(count, 2 * len(self.values))

    def test_a_killed_rekeying_is_finished_by_the_next(self):
        self.seal("two")
        self.one.run("imagegen operators remove two")
        for _ in self.faults("secrets rekey", ["rename,renameat", "renameat2", "unlink,unlinkat"], "signal=KILL"):
            said = self.one.run("imagegen secrets rekey -q; imagegen secrets --check; ls secrets/shop/keys/former-release.*.key.age")
            self.assertNotRegex(said, "could read the key")

    def test_a_killed_rename_loses_nothing_and_can_be_repeated(self):
        self.seal()
        for _ in self.faults("secrets rename data-key storage", ["rename,renameat", "renameat2", "unlink,unlinkat"], "signal=KILL"):
            # Between two of its files, the profiles name a secret that they do not declare.
            if b"FL018" in self.one.shell("imagegen check").stderr:
                self.one.run("git checkout -q -- '*.yaml'")
            self.one.run("imagegen secrets rename data-key storage; imagegen secrets --check")
            self.assertEqual(self.one.show("storage"), self.values["keys/data-key"])

    def test_a_full_disk_changes_nothing(self):
        before, count = self.one.files(), 0
        for result in self.faults("secrets --new-keys --client app", ["write"], "error=ENOSPC"):
            count += 1
            self.assertEqual((result.returncode, self.one.files()), (3, before))
        self.assertGreaterEqual(count, 4)
