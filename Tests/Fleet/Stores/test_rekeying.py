"""What `secrets rekey` replaces after an operator has left, and what it only lists."""

import re

from checkout import StoreCase


class Rekeying(StoreCase):
    def setUp(self):
        super().setUp()
        self.seal("two")

    def remaining(self):
        return sorted(set(re.findall(r"secrets accept shop/([\w.-]+)", self.one.run("imagegen secrets --check"))))

    def test_keys_are_replaced_and_values_stay_listed_until_they_are_replaced_or_accepted(self):
        self.one.refuses("imagegen secrets rekey", "no operator was removed")
        self.one.run("imagegen operators remove two; imagegen secrets rekey")
        for name, value in self.values.items():
            self.assertEqual(self.one.show(f"shop/{name}") == value, name in ("keys/admin", "keys/data-key", "keys/token"), name)
        self.one.run("openssl verify -CAfile secrets/shop/authorities/cluster.crt secrets/shop/node01/*.crt")
        self.assertEqual(self.remaining(), ["admin", "data-key", "token"])
        self.one.commit()
        self.assertIn("nothing to replace", self.one.run("imagegen secrets rekey"))
        self.one.refuses("imagegen secrets accept data-kye", "did you mean data-key")
        self.one.run("imagegen secrets replace admin; imagegen secrets accept data-key; imagegen secrets show token >~/token")
        self.one.run("mv ~/.ssh ~/away; imagegen secrets set token --from ~/token; mv ~/away ~/.ssh")
        self.assertEqual(self.remaining(), ["token"])

    def test_a_damaged_note_of_a_new_ca_is_not_taken_for_none(self):
        self.one.run("imagegen operators remove two; imagegen secrets rekey")
        self.one.commit()
        status = "unshare --net --map-current-user imagegen status"
        for text, cause in ("", "is empty"), ("<<<<<<< HEAD\na\n=======\nb\n>>>>>>> other\n", "has a merge conflict"):
            (self.one.store / ".notes/successor.cluster").write_text(text)
            self.assertIn(f"successor.cluster {cause}", self.one.run(status, 3))
        self.assertNotIn("successor.cluster", self.one.run(f"git checkout -q secrets; {status}", 3))

    def test_what_was_accepted_returns_when_another_operator_leaves(self):
        self.one.run("""imagegen operators remove two; imagegen secrets accept data-key
            age-keygen | age-keygen -y | imagegen operators add three -; imagegen operators remove three""")
        self.assertIn("three could read secret data-key", self.one.run("imagegen secrets --check"))

    def test_their_login_has_to_go_first_and_the_key_of_ci_is_listed(self):
        self.one.run("ssh-keygen -q -t ed25519 -N '' -f ~/ci")
        ci, two = (path.read_text().strip() for path in (self.one.home / "ci.pub", self.root / "two.pub"))
        self.one.edit("defaults:", f"defaults:\n  access:\n    authorized-keys:\n      - {ci}\n      - {two}")
        self.assertRegex(self.one.run("imagegen operators remove two"), "fleet.yaml:15:.*two can still log in")
        self.one.refuses("imagegen secrets rekey", "can still log in")
        self.assertIn("may be CI's", self.one.run("sed -i 15d profiles/shop/fleet.yaml; imagegen secrets rekey"))

    def test_a_damaged_certificate_does_not_hide_a_key_that_nodes_trust(self):
        self.one.run("imagegen operators remove two; for s in trust sign; do imagegen secrets --rotate cluster --step $s; done")
        self.one.run("echo damaged >secrets/shop/authorities/cluster.old.crt")
        self.assertIn("ca.cluster", self.remaining())

    def test_a_ca_with_clients_is_replaced_only_by_name(self):
        self.one.run("imagegen secrets --client app; imagegen operators remove two; imagegen secrets rekey")
        self.assertEqual(self.one.show("shop/authorities/cluster.key"), self.values["authorities/cluster.key"])
        self.assertIn("client.app.cluster", self.remaining())
        self.one.run("""cd secrets/shop; cp authorities/cluster.crt ~/given; cd -; imagegen secrets rekey --ca cluster
            openssl verify -CAfile ~/given secrets/shop/{node01,keys}/*.crt""")
        self.assertEqual(self.remaining(), ["admin", "data-key", "token"])
