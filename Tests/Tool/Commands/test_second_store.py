"""A store beside the fleet's own. Tests/Rollout/Lab/jobs.py has nodes that trust the first one."""

from project import ProjectCase


class SecondStore(ProjectCase):
    def setUp(self):
        super().setUp()
        self.type("imagegen secrets shop")
        self.identity = (self.profiles / "secret-store.id").read_text()

    def create(self):
        self.type(self.offered(self.type("imagegen secrets shop --secrets staging", 1), "--second-store").replace("DIR", "staging"))

    def test_it_works_without_the_option_afterwards_and_leaves_the_identity_alone(self):
        self.create()
        for words in "secrets shop", "secrets shop --check", "secrets replace token", "build shop", "secrets shop --second-store":
            self.type(f"imagegen {words} --secrets staging")
        self.assertNotEqual(self.type("imagegen secrets show token --secrets staging"), self.type("imagegen secrets show token"))
        self.assertEqual((self.profiles / "secret-store.id").read_text(), self.identity)

    def test_its_help_lines_never_change_the_fleets_store(self):
        self.edit("fleet.yaml", "token: {kind: hex32}", "token: {kind: given}")
        self.type("echo real | imagegen secrets set token")
        self.type("echo other | " + self.offered(self.type("imagegen secrets shop --secrets staging --second-store"), "secrets set"))
        self.assertEqual(self.type("imagegen secrets show token; imagegen secrets show token --secrets staging"), "realother")
        self.assertNotIn("missing", self.type("imagegen build shop --secrets staging"))

    def test_it_stays_a_second_store_in_a_clone(self):
        self.create()
        self.type("""git init -q; ssh-keygen -q -t ed25519 -N '' -f key; export IMAGEGEN_IDENTITY=$PWD/key
            imagegen operators add laptop key.pub --secrets staging
            git add profiles staging; git -c user.name=a -c user.email=a@example.org commit -qm staging
            git clone -q . clone; cd clone; imagegen secrets shop --secrets staging; git diff --exit-code""")

    def test_a_formed_fleet_can_have_one_before_its_own(self):
        (self.profiles / "secret-store.id").unlink()
        self.edit("fleet.yaml", "name: shop", "name: shop, formed: true")
        self.edit("fleet.yaml", "  mode: bootstrap\n", "")
        self.create()
        self.assertFalse((self.profiles / "secret-store.id").exists())

    def test_it_never_becomes_the_fleets_store_nor_the_other_way_round(self):
        self.create()
        self.assertIn("the fleet's own store", self.type("imagegen secrets shop --second-store", 1))
        self.assertFalse((self.path / "secrets/shop/.second-store").exists())
        self.assertIn("is a second store", self.type("imagegen secrets shop --secrets staging --start-anew --yes", 1))
        self.assertEqual((self.profiles / "secret-store.id").read_text(), self.identity)
