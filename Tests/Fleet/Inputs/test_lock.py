"""`imagegen pin` and the lock, with the real Nix."""

import json

from project import DISKO, ProjectCase


class Lock(ProjectCase):
    def setUp(self) -> None:
        super().setUp()
        self.declare("outer", "url: github:example/outer")
        self.user.run("imagegen pin shop")

    def test_an_input_with_inputs_evaluates_and_build_needs_no_nix(self) -> None:
        self.assertEqual(self.evaluate("outer.answer"), "found")
        self.user.run("""rm -r out; mkdir ~/bin; ln -s /bin/false ~/bin/nix; PATH=~/bin:$PATH imagegen build shop
            cmp profiles/shop/flake.lock out/shop/flake/flake.lock""")
        self.user.refuses("imagegen pin shop", "up to date", 0)

    def test_only_what_is_named_moves_and_diff_says_so(self) -> None:
        self.user.run("imagegen build shop")
        old = self.revisions()
        new = {name: self.commit(name) for name in old}
        self.user.refuses("imagegen pin shop --missing", "are locked", 0)
        first, second = (f"{revisions['nixpkgs'][:12]} (2026-11-30)" for revisions in (old, new))
        self.assertEqual(self.user.output("imagegen pin shop --input nixpkgs").decode(), f"nixpkgs: {first} -> {second}\n")
        self.assertEqual(self.revisions(), old | {"nixpkgs": new["nixpkgs"]})
        self.assertIn(f"nixpkgs moves from {first} to {second}", self.user.run("imagegen diff node01 --fail-on reboot", 1))
        pins = json.loads(self.user.output("imagegen pin shop --format json"))["pins"]
        self.assertEqual([(pin["former"], pin["rev"]) for pin in pins], [(old[n], new[n]) for n in ("disko", "outer")])
        self.assertEqual(self.revisions(), new)

    def test_diff_sees_an_input_of_an_input(self) -> None:
        self.user.run("imagegen build shop")
        self.commit("inner")
        self.assertIn("its own inputs", self.user.run("imagegen pin shop --input outer"))
        self.assertIn("outer stays at", self.user.run("imagegen diff node01 || true"))

    def test_an_outdated_lock_is_refused_and_the_help_moves_nothing_else(self) -> None:
        old = self.revisions()
        for name in old:
            self.commit(name)
        for name, keys, cause in [
            ("inner", "url: github:example/inner", "lacks input inner"),
            ("inner", "url: github:example/inner/main", "another source"),
            ("outer", "url: github:example/outer, follows: [inner]", "other `follows`"),
            ("outer", "url: github:example/outer", "other `follows`"),
            ("inner", "url: github:example/inner/main, flake: false", "another source"),
            ("inner", None, "does not declare"),
        ]:
            self.evaluate("outer.answer")
            self.declare(name, keys)
            for verb in ("check node01", "diff node01", "build shop"):
                said = self.user.refuses(f"imagegen {verb}", cause)
            self.follow_help(said)
            self.assertLessEqual(old.items(), self.revisions().items())
        self.assertEqual(self.evaluate("outer.answer"), "found")

    def test_a_damaged_lock_is_replaced_only_where_all_inputs_may_move(self) -> None:
        good = self.lock.read_text()
        for text, cause in [("", "damaged"), (good[:200], "damaged"), ("[]", "lacks `nodes`"),
                            (good.replace('"inner": {', '"other": {'), "no node for input inner"),
                            (good.replace('"locked"', '"lost"'), "is not locked"),
                            (good.replace("{\n", "{\n<<<<<<< HEAD\n", 1), "flake.lock:2:1: error[NX042]")]:
            self.lock.write_text(text)
            for verb in ("check", "pin shop --missing", "pin shop --input outer"):
                self.user.refuses(f"imagegen {verb}", cause)
        self.user.run("imagegen pin shop")
        self.assertEqual(self.lock.read_text(), good)
        self.lock.write_text("\ufeff" + good.replace("\n", "\r\n"))
        self.assertEqual(self.user.output("imagegen build shop >&2; cat out/shop/flake/flake.lock").decode(), good)

    def test_a_failure_changes_nothing(self) -> None:
        self.commit("nixpkgs")
        self.user.refuses("imagegen pin shop --input nixpkg", "did you mean nixpkgs?")
        self.user.refuses("env PATH= $(which imagegen) pin shop", "nix is not installed", 3)
        self.declare("outer", "url: github:example/outer/absent")
        self.user.refuses("imagegen pin shop", "HTTP error 404", 3)
        self.declare("outer", f"url: git+file://{self.root}/outer")
        self.write(self.root / "outer/flake.nix", "{ outputs = _: { }; }")
        self.user.refuses("imagegen pin shop", "dirty", 3)

    def test_the_lock_of_a_flake_in_the_same_directory_is_left_alone(self) -> None:
        self.write(self.fleet / "flake.nix", "{ }")
        self.lock.write_text("mine")
        self.assertIn("inputs.lock", self.user.run("imagegen pin shop"))
        self.assertEqual((self.evaluate("outer.answer"), self.lock.read_text()), ("found", "mine"))

    def test_a_fleet_takes_the_lock_of_the_one_that_it_uses(self) -> None:
        self.write(self.fleet.parent / "next/fleet.yaml", "uses: ../shop\nfleet: {schema: 1, name: next, imagegen: 0.6.0}\n")
        self.user.run("imagegen build next; cmp profiles/shop/flake.lock out/next/flake/flake.lock")


class Pins(ProjectCase):
    """Inputs with `github`, which have their commits in fleet.yaml too."""

    def setUp(self) -> None:
        super().setUp()
        self.declare("nixpkgs", "github: NixOS/nixpkgs, ref: nixos-26.11")
        self.declare("disko", None)
        self.declare("outer", "github: example/outer")
        self.user.run("imagegen pin shop")

    def test_pins_without_a_lock_get_one_and_stay(self) -> None:
        profile, lock = self.profile.read_text(), self.lock.read_text()
        for name, revision in self.revisions().items():
            self.assertIn(f"rev: {revision}", profile)
            self.commit(name)
        self.user.run("rm profiles/shop/flake.lock; chmod -R u+w $KEYS/store; rm -rf $KEYS/store ~/.cache")
        self.forge.asked.clear()
        said = self.user.run("imagegen build shop")
        self.assertEqual(said.count("warning[NX040]"), 1)
        self.follow_help(said)
        self.assertEqual(self.forge.asked, {"outer", "inner"})
        self.assertEqual((self.profile.read_text(), self.lock.read_text()), (profile, lock))
        self.assertEqual(self.evaluate("outer.answer"), "found")

    def test_both_files_move_and_a_pin_that_is_edited_wins(self) -> None:
        profile, old = self.profile.read_text(), self.revisions()
        new = self.commit("disko", "flake.nix", DISKO + "\n")
        self.user.run("imagegen pin shop --input disko")
        self.assertIn(f"rev: {new}", self.profile.read_text())
        self.assertEqual(self.evaluate("disko.rev"), new)
        self.profile.write_text(profile)
        self.follow_help(self.user.refuses("imagegen check", "another pin for input disko"))
        self.assertEqual(self.evaluate("disko.rev"), old["disko"])


class MissingLock(ProjectCase):
    def test_deploy_and_install_write_it_and_a_dry_run_does_not(self) -> None:
        # Nothing listens there, so each command ends when it tries to connect.
        with (self.fleet / "nodes/node01.yaml").open("a") as node:
            node.write("access: {ssh: 127.0.0.1, port: 9}\n")
        self.user.run("imagegen secrets shop")
        for verb in "deploy", "install":
            self.user.run(f"! imagegen {verb} node01 --dry-run")
            self.assertFalse(self.lock.exists())
            self.assertIn("wrote profiles/shop/flake.lock; commit it", self.user.run(f"! imagegen {verb} node01 --yes"))
            self.assertEqual(set(self.revisions()), {"nixpkgs", "disko"})
            self.user.run("imagegen build node01; cmp profiles/shop/flake.lock out/shop/flake/flake.lock; rm profiles/shop/flake.lock")
