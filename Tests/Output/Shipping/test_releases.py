"""`release: {from: git}`."""

from shop import SERVICE, ShopCase

COMMIT = "GIT_COMMITTER_DATE='2025-03-01T10:00:05+01:00' git commit -q --allow-empty -m release"


class Releases(ShopCase):
    def version(self, before: str = "") -> str:
        head = self.user.output(f"{before}\ngit rev-parse HEAD").decode().splitlines()[-1]
        return self.manifest()["version"].replace(head[:7], "HASH")

    def test_version_sequence_and_date_are_those_of_the_commit(self) -> None:
        manifest = self.manifest(COMMIT)
        self.assertEqual((manifest["sequence"], manifest["source_date_epoch"]), (1740819605 - 1577836800, 1740787200))
        self.assertEqual(self.version("git tag stable; git tag release/1.0"), "HASH")
        self.assertEqual(self.version("git tag v1.9.0; git tag -am . v1.10.0"), "v1.10.0")
        self.assertEqual(self.manifest(COMMIT.replace("2025", "1975"))["sequence"], 1)

    def test_every_kind_of_checkout_builds_the_same_bytes(self) -> None:
        self.user.run(f"git tag v1.0.0; {COMMIT}")
        expected = self.bundle().read_bytes()
        for name, command in [("shallow", 'git clone -q --depth 1 "file://$PWD"'), ("private", "umask 077; git clone -q ."),
                              ("tree", "git worktree add -q")]:
            self.assertEqual(self.bundle(f"{command} ../{name}; cd ../{name}", "", f"../{name}/out").read_bytes(), expected, name)
        # As in a hook of git.
        self.assertEqual(self.bundle("export GIT_DIR=.git GIT_INDEX_FILE=.git/index").read_bytes(), expected)

    def test_changes_to_what_is_shipped_show_in_the_version(self) -> None:
        for change in ["echo >>shop.ini", "rm shop.ini", "chmod +x shop.ini", "touch new; git add new", "git mv shop.ini a.ini",
                       "echo >>profiles/shop/fleet.yaml", "mkdir profiles/shop/roles; echo 'role: a' >profiles/shop/roles/a.yaml",
                       "git update-index --assume-unchanged shop.ini; echo >>shop.ini"]:
            with self.subTest(change):
                self.assertEqual(self.version(change), "HASH+changes")
                self.assertEqual(self.version("rm .git/index; git reset -q --hard; git clean -qfd profiles new a.ini"), "HASH")

    def test_secrets_host_keys_and_other_files_are_no_changes(self) -> None:
        self.user.edit("server.py}", "server.py, exclude: [static]}", SERVICE)
        self.user.edit("networks:", "secrets: {token: {kind: given}}\nnetworks:")
        self.user.edit("command:", "credentials: {token: {secret: token}}\ncommand:", SERVICE)
        self.user.commit()
        self.assertEqual(self.version("echo one | imagegen secrets set token; echo >>static/style.css"), "HASH")
        self.assertEqual(self.version("imagegen operators add user $KEYS/user.pub; git add -A"), "HASH")
        self.user.commit()
        self.assertEqual(self.version("echo two | imagegen secrets set token; echo '# web1' >>secrets/shop/known_hosts"), "HASH")
        self.assertNotIn("FL083", self.said)

    def test_the_help_for_a_commit_in_the_future_works(self) -> None:
        self.refused(COMMIT.replace("2025", "2090"), "FL085.*2090-03-01T09:00:05Z.*git commit --allow-empty -m Release")
        self.assertEqual(self.version("git commit --allow-empty -m Release"), "HASH")
