"""A fleet has one store, and no command invents what exists elsewhere."""

import shutil

from checkout import HERE, TOKEN, StoreCase


class OneStore(StoreCase):
    def test_a_fresh_clone_gets_no_second_store(self):
        two = self.clone(self.two)
        for words in ["secrets", "secrets shop --check", "secrets set token", "secrets replace admin",
                      "secrets shop --client app", "deploy shop", "operators add two $KEYS/two.pub"]:
            two.refuses(f"unshare --map-root-user --net imagegen {words}", "CE050", text=b"value")

    def test_a_store_that_was_made_elsewhere_is_refused(self):
        self.clone(self.two).run("rm profiles/shop/secret-store.id; echo x | imagegen secrets set token; git checkout -q .")
        self.two.refuses("imagegen secrets shop", "is another one")

    def test_a_formed_fleet_without_an_identity_is_not_new(self):
        self.clone(self.two).run("rm profiles/shop/secret-store.id")
        self.two.edit("name: shop", "name: shop, formed: true")
        self.two.refuses("imagegen secrets shop", "it is formed")

    def test_an_earlier_store_gets_its_identity_and_stays_as_it_is(self):
        self.one.run("rm secrets/shop/.inventory")
        before = self.one.files()
        self.one.run("rm profiles/shop/secret-store.id; imagegen secrets shop")
        self.assertEqual(self.one.files(), before)

    def test_the_identity_has_no_path_of_the_command_line(self):
        self.one.run("rm profiles/shop/secret-store.id; imagegen secrets shop --secrets $PWD/secrets; git diff --exit-code")

    def test_a_second_signer_gets_a_key_and_nothing_else(self):
        self.clone(self.two).run("cp -a $KEYS/one/project/secrets .; find secrets/shop -type f ! -name '*.crt' -delete")
        self.two.run("imagegen secrets shop --release-key second; imagegen build shop; git diff --exit-code")
        self.two.refuses("imagegen secrets shop", "CE050")
        self.two.run("rm profiles/shop/secret-store.id")
        self.two.refuses("imagegen secrets shop", "CE040")

    def test_examples_have_any_number_of_stores_but_a_copy_that_can_be_deployed_has_one(self):
        shutil.copytree(HERE.parents[2] / "profiles", self.two.path / "profiles")
        self.two.run("imagegen secrets plasmacloud; imagegen secrets plasmacloud --secrets other")
        self.two.run("cp -r profiles/unibus own; imagegen secrets --profiles own; imagegen secrets --profiles own --secrets other")
        self.two.run("sed -i -E 's/203.0.113|198.51.100|192.0.2/10.0.0/' own/nodes/*.yaml")
        self.two.refuses("imagegen secrets --profiles own --secrets other", "CE050")

    def test_a_copied_fleet_with_another_name_gets_its_own_store(self):
        self.one.run("cp -r profiles/shop profiles/test; sed -i 's/name: shop/name: test/' profiles/test/fleet.yaml")
        self.one.run("echo x | imagegen secrets set test/token; grep -qx 'fleet test' profiles/test/secret-store.id")
        self.one.refuses("imagegen secrets show token", "several fleets", 2)

    def test_a_stale_copy_does_not_invent_a_newer_secret(self):
        self.clone(self.two).run("cp -a $KEYS/one/project/secrets .")
        self.one.declare("newer: {kind: password}")
        self.one.run("imagegen secrets shop")
        self.one.commit()
        self.two.run("git pull -q")
        self.two.refuses("imagegen secrets shop", "lacks keys/newer")
        self.two.refuses("imagegen operators add two $KEYS/two.pub", "lacks keys/newer")

    def test_a_deleted_password_is_generated_again_and_a_deleted_data_key_is_not(self):
        self.one.run("rm secrets/shop/keys/admin; imagegen secrets shop; rm secrets/shop/keys/data-key")
        self.assertNotEqual(self.one.show("admin"), self.values["keys/admin"])
        self.one.refuses("imagegen secrets shop", "CE051")

    def test_a_failed_run_leaves_nothing(self):
        self.one.run("rm -r secrets profiles/shop/secret-store.id")
        self.one.refuses("imagegen secrets shop", "imagegen secrets set shop/token")

    def test_runs_at_the_same_time_create_everything_once(self):
        self.one.edit("kind: given", "kind: hex32")
        said = self.one.run("""rm -r secrets profiles/shop/secret-store.id
            for _ in 1 2 3 4; do imagegen secrets shop & runs+=($!); done; for run in ${runs[@]}; do wait $run; done
            imagegen secrets shop --check""")
        self.assertEqual(said.count("created secrets/shop/keys/admin"), 1, said)

    def test_a_run_writes_nothing_while_another_has_the_lock(self):
        self.one.refuses("flock secrets/shop/.lock timeout 2 imagegen secrets replace admin", "", 124)

    def test_a_damaged_identity_is_not_taken_for_none(self):
        for text, cause in [("", "is damaged"), ("<<<<<<< HEAD\n", "conflict markers")]:
            (self.one.path / "profiles/shop/secret-store.id").write_text(text)
            self.one.refuses("imagegen secrets shop", cause)


class StartingAnew(StoreCase):
    def test_it_lists_the_costs_and_asks(self):
        said = self.clone(self.two).refuses("imagegen secrets shop --start-anew", "--yes")
        for cost in ["release key", "CA cluster", "secret data-key", "secret token"]:
            self.assertIn(cost, said)
        self.two.run("imagegen secrets shop --start-anew --yes; echo x | imagegen secrets set token; imagegen secrets --check")
        self.two.commit()
        self.one.run("git pull -q $KEYS/two/project")
        self.one.refuses("imagegen secrets shop", "CE050")

    def test_a_whole_store_is_not_replaced(self):
        self.one.refuses("imagegen secrets shop --start-anew --yes", "has lost nothing")

    def test_what_is_not_lost_stays(self):
        self.one.run("rm secrets/shop/authorities/*.key; imagegen secrets shop --start-anew --yes; imagegen secrets --check")
        changed = [name for name, value in self.one.private().items() if value != self.values[name]]
        self.assertEqual(changed, ["authorities/cluster.key"])

    def test_a_sealed_store_is_kept_and_its_successor_stays_out_of_git(self):
        self.seal()
        self.clone(self.two).run("imagegen secrets shop --start-anew --yes; git add -A")
        self.assertNotIn("secrets/shop/keys/admin\n", self.two.run("git ls-files"))
        self.two.run("mkdir ~/old; mv secrets/shop.lost-* ~/old/shop; imagegen operators add two $KEYS/two.pub; git add -A")
        self.assertIn("secrets/shop/keys/admin.age\n", self.two.run("git ls-files"))
        self.assertEqual(self.one.show("token --secrets $KEYS/two/old"), TOKEN)
