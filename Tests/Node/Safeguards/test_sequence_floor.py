"""The minimum sequence is never less than the kept releases prove."""

from built_node import BuiltNodeCase

DAMAGES = ("rm $floor", "printf 5 >$floor", ": >$floor", "echo x >$floor", "echo -7 >$floor")


class SequenceFloor(BuiltNodeCase):
    def setUp(self):
        super().setUp()
        for sequence in (5, 50):
            self.build(sequence, {"web": ""})
            self.install(sequence)

    def damage(self, command):
        self.user.run(f"floor=$NODE/etc/imagegen/floor; echo 50 >$floor; {command}")

    def assert_floor_is_50(self):
        self.assertIn('"floor":50', self.installer("status --json"))
        self.assertIn("sequence 5 is lower than 50", self.installer("check 5.tar", 16))

    def test_a_damaged_record_admits_no_earlier_release(self):
        for command in DAMAGES:
            with self.subTest(command):
                self.damage(command)
                self.assert_floor_is_50()

    def test_a_way_back_restores_the_record(self):
        for command in DAMAGES:
            for way_back in ("rollback", "rollback --for-good", "install 5.tar --allow-downgrade 5"):
                with self.subTest(command, way_back=way_back):
                    self.install(50)
                    self.damage(command)
                    self.installer(f"{way_back} --no-start")
                    self.assertEqual((self.node / "etc/imagegen/floor").read_text(), "50\n")
                    self.assert_floor_is_50()

    def test_a_staged_or_unconfirmed_release_proves_nothing(self):
        self.build(60, {"web": ""})
        self.installer("stage 60.tar")
        self.assert_floor_is_50()
        self.install(60, "--confirm-within 600")
        self.assertIn('"floor":50', self.installer("status --json"))
        self.installer("rollback --no-start")
        self.assert_floor_is_50()
