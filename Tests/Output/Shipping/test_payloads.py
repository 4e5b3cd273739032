"""Payloads that are directories."""

from shop import SERVICE, ShopCase

DIGEST = "find -L . -type f -printf '%P\\0' | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum"


class Payloads(ShopCase):
    def prepare(self, commands: str) -> None:
        """Fills the directory, and gives the profile the digest that coreutils compute."""
        said = self.user.run(f"umask 022; mkdir profiles/shop/app; cp server.py profiles/shop/app; cd profiles/shop/app; {commands}; {DIGEST}")
        self.user.edit("source: ../..", f"payload: app, sha256: {said.split()[-2]}", SERVICE)

    def test_links_inside_stay_links_and_count_as_copies_for_the_digest(self) -> None:
        self.prepare("mkdir lib empty; touch 'lib/a b' 'lib/[é]'; ln -s lib lib64; ln -s ../server.py lib/main; ln -s empty none")
        self.assertEqual(self.listed(), {"lib/a b": "f", "lib/[é]": "f", "lib64": "-> lib", "lib/main": "-> ../server.py"})
        self.assertEqual(self.shipped().keys(), {"opt/shop", "server.py"})
        self.assertNotIn("FL086", self.said)

    def test_an_unchanged_bundle_is_kept_and_a_damaged_one_is_written_again(self) -> None:
        self.prepare("head -c 3M /dev/urandom >large")
        first = self.bundle().stat().st_ino
        self.assertEqual(self.bundle().stat().st_ino, first)
        self.user.run(f"printf x | dd of={self.bundle()} bs=1 seek=2000000 conv=notrunc")
        self.assertIn("bundle", self.user.run("imagegen diff shop"))
        self.assertNotEqual(self.bundle().stat().st_ino, first)

    def test_a_virtual_environment_is_refused_with_a_way_out(self) -> None:
        self.prepare("true")
        self.refused("/usr/bin/python3 -m venv --without-pip profiles/shop/app/.venv", "link .venv/bin/python.* leads out.*pip install --target")

    def test_files_that_may_be_private_get_a_warning(self) -> None:
        self.prepare("git init -q; touch token; chmod 600 token")
        self.bundle()
        for pattern in [r"has \.git,", "only their owner .*: token\n"]:
            self.assertRegex(self.said, r"warning\[FL086\].*" + pattern)
