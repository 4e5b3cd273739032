"""The encrypted store, with the real age and git."""

import random

from checkout import TOKEN, Checkout, StoreCase

OPEN = "age -d -i ~/.ssh/id_ed25519 secrets/shop/operators/one.age | age -d -i -"


class Format(StoreCase):
    def test_age_reads_every_sealed_file_and_git_has_no_value(self):
        self.one.run("imagegen build shop")
        self.seal()
        self.assertEqual((self.one.private(), len(self.values)), ({}, 6))
        everything = self.one.output("imagegen build shop; git log -p --text; find out secrets -type f -exec cat {} +")
        for name, value in self.values.items():
            self.assertEqual(self.one.output(f"{OPEN} secrets/shop/{name}.age"), value)
            self.assertFalse(max(value.split(b"\n"), key=len) in everything, name)

    def test_each_reads_the_files_of_the_other_at_the_ends_of_chunks(self):
        self.seal()
        file = "secrets/shop/keys/token.age"
        for size in [1, 65535, 65536, 65537, 131072, 1 << 20]:
            value = random.Random(size).randbytes(size)
            self.one.run("imagegen secrets set token --from -", text=value)
            self.assertEqual(self.one.output(f"{OPEN} {file}"), value)
            self.one.run(f"age -R secrets/shop/store.pub {'--armor' if size % 2 else ''} > {file}", text=value[::-1])
            self.assertEqual(self.one.show("token"), value[::-1])

    def test_no_changed_or_missing_byte_goes_unnoticed(self):
        self.seal()
        path, key = self.one.store / "keys/token.age", self.one.run("imagegen operators key")
        self.one.environment["IMAGEGEN_STORE_KEY"] = key
        whole = path.read_bytes()
        for index in range(0, len(whole), 7):
            for damaged in [whole[:index], whole[:index] + bytes([whole[index] ^ 1]) + whole[index + 1:]]:
                path.write_bytes(damaged)
                self.assertIn("keys/token.age", self.one.run("imagegen secrets show token", 1))

    def test_armour_that_age_refuses_is_refused(self):
        self.seal()
        path = self.one.store / "keys/token.age"
        whole = self.one.output("head -c 100 /dev/zero | age -R secrets/shop/store.pub --armor")
        first, *body, last = whole.splitlines()
        text = b"".join(body)
        for lines, is_valid in [([b"", first, *body, last, b" "], True), ([first, *body], False), ([first, text, last], False),
                                ([first, *body, last, b"more"], False), ([first, body[0], b"", *body[1:], last], False),
                                ([first, text[:60], *(text[at:at + 64] for at in range(60, len(text), 64)), last], False),
                                ([first, *body, last.replace(b"AGE", b"OUR")], False)]:
            path.write_bytes(b"\n".join(lines) + b"\n")
            self.one.run("imagegen secrets show token", 0 if is_valid else 1)

    def test_damage_is_found_without_a_key(self):
        self.seal("two")
        stranger = self.clone(Checkout(self.root, "three"))
        for harm, cause in [
                ("truncate -s -1 keys/admin.age", "keys/admin.age is damaged"),
                ("mv keys/admin.age keys/other.age", "sealed as keys/admin"),
                ("cp keys/admin.age keys/token.age", "sealed as keys/admin"), ("rm store.pub", "store.pub is missing"),
                *[(f"sed -i '1i<<<<<<< HEAD' {file}", f"{file} contains the conflict markers")
                  for file in ["keys/admin.age", "store.pub", "operators/two.pub", "authorities/cluster.crt"]]]:
            for checkout, commands in [(stranger, ["check", "build shop"]), (self.one, ["secrets", "operators remove two"])]:
                checkout.run(f"git checkout -q .; git clean -qf; cd secrets/shop; {harm}")
                for command in commands:
                    checkout.refuses(f"imagegen {command} --out ~/out", cause)


class Access(StoreCase):
    def test_a_clone_and_a_key_or_the_variable_open_the_store(self):
        self.seal("two")
        self.assertEqual(self.clone(self.two).show("token"), TOKEN)
        self.assertNotIn("warning", self.two.run("imagegen secrets; imagegen secrets --check"))
        self.assertEqual(self.two.run("git status --short"), "")
        job = self.clone(Checkout(self.root, "job"))
        job.environment["IMAGEGEN_STORE_KEY"] = self.one.run("imagegen operators key")
        self.assertEqual(job.output("program=$(command -v imagegen); PATH=/none $program secrets show token"), TOKEN)

    def test_without_a_key_everything_but_reading_works(self):
        self.seal()
        self.clone(self.two).run("""imagegen check; imagegen build shop; imagegen diff shop; imagegen secrets --check
            imagegen operators list; echo new | imagegen secrets set token""")
        self.assertEqual(self.one.show("token --secrets $KEYS/two/project/secrets"), b"new")
        for words in ["secrets show token", "secrets --renew", "operators add two $KEYS/two.pub", "operators key",
                      "secrets --check --identity ~/.ssh/id_ed25519"]:
            self.two.refuses(f"imagegen {words}", "no operator has the identity")
        self.two.refuses("imagegen secrets show token --identity $KEYS/one.pub", "not a private key")
        said = self.two.refuses("IMAGEGEN_STORE_KEY=$(age-keygen) imagegen secrets show token", "is not the key of")
        said += self.two.refuses("IMAGEGEN_IDENTITY=$(age-keygen) imagegen secrets show token", "$IMAGEGEN_IDENTITY")
        self.assertNotIn("AGE-SECRET", said)

    def test_keys_of_each_kind_work_however_they_were_saved(self):
        self.one.run(r"""cd; age-keygen -o age; age-keygen -y age > $KEYS/age.pub; ssh-keygen -q -t rsa -m PEM -N '' -f rsa
            sed 's/$/\r/' rsa.pub | iconv -t UTF-16 > $KEYS/rsa.pub""")
        self.seal("age", "rsa")
        for identity in ["~/age", "~/rsa", r"<(sed 's/$/\r/' ~/.ssh/id_ed25519)"]:
            self.assertEqual(self.one.show(f"token --identity {identity}"), TOKEN)

    def test_a_passphrase_is_asked_for_once(self):
        self.one.run("ssh-keygen -qp -N secret -f ~/.ssh/id_ed25519")
        self.one.refuses("imagegen operators add one $KEYS/one.pub", "at a terminal")
        for words in ["operators add one $KEYS/one.pub", "operators add another $KEYS/two.pub", "secrets --renew",
                      "build shop", "operators remove another"]:
            shown = self.one.at_terminal(f"imagegen {words}", "Enter passphrase", "secret")
            self.assertEqual(shown.count("Enter passphrase"), 1, shown)

    def test_a_key_that_would_lock_the_caller_out_encrypts_nothing(self):
        self.one.run("ssh-keygen -q -t ecdsa -N '' -f ~/ecdsa")
        for key, cause in [("~/ecdsa.pub", "age-keygen"), ("$KEYS/two.pub", "has to be you"), ("~/ecdsa", "a private key"),
                           ("<(cat $KEYS/*.pub)", "not one"), ("<(echo age1wrong)", "age cannot encrypt")]:
            self.one.refuses(f"imagegen operators add one {key}", cause)

    def test_git_takes_no_plain_key(self):
        self.one.run("imagegen secrets --release-key second; mkdir secrets/other; echo plain > secrets/other/key")
        self.seal()
        self.one.run("imagegen secrets --release-key third; git add -A")
        self.assertEqual(sorted(self.one.private()), ["keys/release-second.key", "keys/release-third.key"])
        self.assertNotRegex(self.one.run("git ls-files secrets"), r"release-\w+\.key|other")

    def test_a_private_key_in_a_certificate_file_is_not_made_public(self):
        self.one.run("cd secrets/shop/authorities; cat cluster.key >> cluster.crt")
        self.one.refuses("imagegen operators add one $KEYS/one.pub", "contains a private key")

    def test_a_plain_copy_from_before_neither_wins_nor_is_lost(self):
        self.clone(self.two).run("cp -a $KEYS/one/project/secrets .")
        self.one.run("imagegen secrets replace admin")
        self.seal("two")
        self.assertIn("keys/admin is not used", self.two.run("git pull -q; imagegen secrets"))
        self.assertEqual(self.two.show("admin"), self.one.show("admin"))
        self.assertEqual(self.two.private(), {"keys/admin": self.values["keys/admin"]})


class Removal(StoreCase):
    def setUp(self):
        super().setUp()
        self.seal("two")
        self.three = Checkout(self.root, "three")

    def merge(self, ours, theirs):
        self.one.run(f"""git checkout -qb side; {theirs}; git add -A; git commit -qm side
            git checkout -q main; {ours}; git add -A; git commit -qm main; git merge -q side -m merge""")

    def test_the_old_key_opens_nothing_and_nodes_see_no_change(self):
        self.one.run("imagegen operators key > ~/old; imagegen build shop")
        self.assertIn("IMAGEGEN_STORE_KEY", self.one.run("imagegen operators remove two"))
        self.one.refuses("IMAGEGEN_STORE_KEY=$(<~/old) imagegen secrets show token", "before an operator was removed")
        for name, value in self.values.items():
            self.one.run(f"age -d -i ~/old secrets/shop/{name}.age", 1)
            self.assertEqual(self.one.show(f"shop/{name}"), value)
        self.assertIn("nothing changes", self.one.run("imagegen diff shop"))
        self.one.refuses("imagegen operators remove one", "last operator")

    def test_each_warning_lasts_until_its_secret_is_replaced(self):
        said = self.one.run("imagegen operators remove two")
        rotate = "imagegen secrets shop --rotate cluster --step"
        self.assertIn("two could read the key of CA", self.one.run(f"{rotate} trust 2>/dev/null; {rotate} sign"))
        for subject, remedy in [
                ("secret admin", "imagegen secrets replace shop/admin"),
                ("secret token", "echo new | imagegen secrets set shop/token"),
                ("secret data-key", "imagegen secrets replace shop/data-key --yes"),
                ("the keys of certificates", "imagegen secrets shop --new-keys"), ("the key of CA", f"{rotate} retire"),
                ("the key that signs", """imagegen secrets shop --release-key next; cd secrets/shop/keys
                    rm release.*; mv release-next.key release.key; mv release-next.pub release.pub; imagegen secrets""")]:
            self.assertIn(f"two could read {subject}", said)
            self.one.run(remedy)
            said = self.one.run("imagegen secrets --check")
            self.assertNotIn(f"two could read {subject}", said)
        self.assertNotIn("CE058", said)

    def test_a_key_that_merely_appeared_gets_nothing(self):
        self.one.run("cp $KEYS/three.pub secrets/shop/operators")
        self.one.refuses("imagegen operators remove two", "no operator has added it")
        self.one.run("cd secrets/shop/operators; grep granted two.pub >> three.pub; cp two.age three.age")
        self.one.refuses("imagegen operators remove two", "cannot confirm")

    def test_values_and_operators_of_two_branches_merge(self):
        self.one.declare("a: {kind: given}\n  b: {kind: given}")
        self.one.commit()
        self.merge("echo a | imagegen secrets set a; imagegen operators add three $KEYS/three.pub",
                   "echo b | imagegen secrets set b; age-keygen | age-keygen -y | imagegen operators add four -")
        self.one.run("imagegen check")
        self.assertEqual(self.clone(self.three).show("b"), b"b")

    def test_a_removal_merged_with_a_new_value_is_reported_and_mended(self):
        self.one.declare("new: {kind: given}")
        self.merge("imagegen operators remove two", "echo value | imagegen secrets set new")
        self.clone(self.three).refuses("imagegen check", "removed operator two can read it")
        self.three.refuses("imagegen secrets", "no operator has the identity")
        self.assertIn("two could read secret new", self.one.run("imagegen secrets; imagegen check"))
        self.assertEqual(self.one.show("new"), b"value")

    def test_a_removal_merged_with_a_new_operator_is_reported_and_mended(self):
        self.merge("imagegen operators remove two", "imagegen operators add three $KEYS/three.pub")
        for words in ["check", "secrets show token"]:
            self.three.refuses(f"cd $KEYS/one/project; imagegen {words}", "three does not have the current key")
        self.one.run("imagegen secrets; imagegen check")
        self.one.commit()
        self.assertEqual(self.clone(self.three).show("token"), TOKEN)

    def test_a_key_and_a_certificate_of_different_sides_are_reported(self):
        self.one.run("imagegen secrets --new-keys; git checkout -q secrets/shop/node01/*.crt")
        self.one.refuses("imagegen secrets --check", "CE020")
