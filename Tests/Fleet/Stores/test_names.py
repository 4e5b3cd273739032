"""`secrets rename` and `remove`, and files that git lacks."""

import re

from checkout import TOKEN, StoreCase


class Names(StoreCase):
    def setUp(self):
        super().setUp()
        self.seal("two")

    def test_a_rename_changes_the_references_and_keeps_the_value_and_the_credential(self):
        self.one.edit("secrets:", "# data-key stays in comments.\nsecrets:")
        self.one.commit()
        self.one.run("imagegen secrets rename data-key storage; imagegen secrets --check")
        self.assertEqual(re.findall(r"^\+ .*", self.one.run("git diff -- '*.yaml'"), re.MULTILINE),
                         ["+  storage: {kind: key32}", "+  data-key: {secret: storage}"])
        self.assertEqual(self.one.show("storage"), self.values["keys/data-key"])
        self.one.run("imagegen secrets rename data-key storage; imagegen secrets rename shop/storage data-key")
        self.assertEqual((self.one.run("git diff -- '*.yaml'"), self.one.show("data-key")), ("", self.values["keys/data-key"]))

    def test_a_rename_by_hand_is_noticed_and_finished(self):
        self.one.edit("data-key:", "storage:")
        self.one.edit("secret: data-key", "secret: storage", "services/app.yaml")
        self.assertIn("secrets rename shop/data-key", self.one.run("imagegen secrets"))
        self.one.refuses("imagegen secrets rename data-key storage", "--yes")
        self.one.run("imagegen secrets rename data-key storage --yes")
        self.assertEqual(self.one.show("storage"), self.values["keys/data-key"])

    def test_slips_change_nothing(self):
        for words, cause, status in [("rename tokn mail", "did you mean token", 1), ("rename token admin", "another secret named admin", 1),
                                     ("rename token Mail", "lower-case", 2), ("rename token other/mail", "no fleet named other", 1),
                                     ("rename token token", "already", 2), ("remove token", "app.yaml:7", 1)]:
            self.one.refuses(f"imagegen secrets {words}", cause, status)
        self.clone(self.two).refuses("mv ~/.ssh ~/away; imagegen secrets rename token mail", "is encrypted")

    def test_a_removed_password_goes_and_a_removed_key_is_set_aside(self):
        self.one.run("sed -i '/token\\|data-key/d' profiles/shop/services/app.yaml; imagegen secrets remove token")
        self.one.refuses("imagegen secrets remove data-key", "--yes")
        kept = re.search(r"keys/replaced-\S+(?=\.age)", self.one.run("imagegen secrets remove data-key --yes"))[0]
        self.assertEqual(self.one.show(f"shop/{kept}"), self.values["keys/data-key"])
        self.assertNotRegex(self.one.run("cat profiles/shop/fleet.yaml; ls secrets/shop/keys"), r"token|\sdata-key")
        self.one.commit()
        self.assertNotIn("CE0", self.clone(self.two).run("imagegen secrets --check"))

    def test_a_damaged_repository_is_not_taken_for_one_without_commits(self):
        self.one.run("rm -f .git/objects/$(git rev-parse HEAD | sed 's,..,&/,')")
        self.assertRegex(self.one.run("imagegen secrets --check"), "CE061.*git cannot tell")
        self.assertRegex(self.one.run("rm -rf .git; git init -q; git add -A; imagegen secrets --check"), "CE061.*git lacks")

    def test_the_identity_lists_a_file_that_git_may_lack(self):
        self.one.declare("cache: {kind: password}")
        self.one.run("echo damaged >.git/index; imagegen secrets; grep keys/cache profiles/shop/secret-store.id")

    def test_a_file_that_git_lacks_is_named_and_not_generated_again(self):
        self.one.declare("cache: {kind: password}")
        advice = re.search("`(git add .*)`", self.one.run("imagegen secrets; git commit -qam cache"))[1]
        self.assertRegex(self.one.run("imagegen secrets --check"), "CE061.*keys/cache.age")
        self.clone(self.two).refuses("imagegen secrets", "CE051")
        self.assertNotIn("CE061", self.one.run(f"{advice}; git commit -qm file; imagegen secrets --check"))
        self.assertEqual(self.two.output("git pull -q; imagegen secrets show token"), TOKEN)

    def test_conflict_markers_in_the_identity_are_reported_and_mended(self):
        self.one.run("sed -i '/^file keys.data-key/i<<<<<<< HEAD\\n=======\\n>>>>>>> side' profiles/shop/secret-store.id")
        self.one.refuses("imagegen check", "conflict markers")
        self.one.run("imagegen secrets; imagegen check")
