"""The release that nixpkgs follows."""

import pathlib
import re

from project import ProjectCase


class Releases(ProjectCase):
    def test_check_warns_from_the_day_after_the_end_of_support(self) -> None:
        for keys, last, after, successor in [
            ("url: github:NixOS/nixpkgs/nixos-26.11", "2027-06-30", "2027-07-01", "26.11 to 27.05"),
            ("github: NixOS/nixpkgs, ref: nixos-26.05-small", "2026-12-31", "2027-01-01", "26.05 to 26.11"),
            ("url: 'https://example.invalid/nixos-23.05/nixexprs.tar.xz'", "2023-12-31", "2026-12-01", "23.05 to 26.11"),
        ]:
            self.declare("nixpkgs", keys)
            self.assertNotIn("NX045", self.user.run(f"IMAGEGEN_TODAY={last} imagegen check"))
            said = self.user.run(f"IMAGEGEN_TODAY={after} imagegen check node01")
            self.assertRegex(said, rf"(?s)warning\[NX045\].*{last}.*{successor}")
        self.declare("nixpkgs", "url: github:NixOS/nixpkgs/nixos-unstable")
        self.assertNotIn("NX045", self.user.run("IMAGEGEN_TODAY=2040-01-01 imagegen check"))
        self.user.refuses("IMAGEGEN_TODAY=soon imagegen check", "not a date", 2)

    def test_neither_results_nor_a_fleet_without_nixos_depend_on_the_date(self) -> None:
        self.user.run("imagegen build shop; IMAGEGEN_TODAY=2040-01-01 imagegen build shop --out later; diff -r out later")
        self.assertNotIn("NX045", self.user.run("imagegen init; IMAGEGEN_TODAY=2040-01-01 imagegen check starter"))

    def test_plasmacloud_follows_a_supported_release_and_only_lacks_its_pin(self) -> None:
        self.user.run(f"cp -r {pathlib.Path(__file__).resolve().parents[3]}/profiles/plasmacloud profiles")
        said = self.user.run("IMAGEGEN_TODAY=2027-06-30 imagegen check plasmacloud")
        self.assertEqual(re.findall(r"\w+\[\w+\]", said), ["note[NX004]"])
        self.follow_help(said)
        self.assertNotIn("[NX", self.user.run("IMAGEGEN_TODAY=2027-06-30 imagegen check plasmacloud"))

    def test_no_starter_or_example_follows_an_unsupported_release(self) -> None:
        fleets = [file.parent for file in (pathlib.Path(__file__).resolve().parents[3] / "profiles").rglob("fleet.yaml")]
        self.assertGreater(len(fleets), 30)
        for fleet in [self.fleet, *fleets]:
            said = self.user.shell(f"IMAGEGEN_TODAY=2027-06-30 imagegen check --profiles {fleet}")
            self.assertIn(said.returncode, (0, 1), said.stderr)
            self.assertNotIn(b"NX045", said.stdout + said.stderr, fleet)

    def test_a_fleet_without_inputs_stays_on_its_release_until_it_follows_the_help(self) -> None:
        self.profile.write_text(re.sub(r"(?m)^inputs:\n(  .*\n)+", "", self.profile.read_text()).replace('"26.11"', '"25.11"'))
        line = re.search(r"(?s)NX057.*?add `(.*?)` to fleet.yaml", self.user.run("imagegen build shop", 1))[1]
        self.profile.write_text(self.profile.read_text() + line + "\n")
        self.user.run("imagegen build shop")
        flake = (self.user.path / "out/shop/flake/flake.nix").read_text()
        self.assertEqual(re.findall(r'"(github:.*)"', flake), ["github:nix-community/disko/latest", "github:NixOS/nixpkgs/nixos-25.11"])
        said = self.user.run("imagegen check")
        said = said[said.index("[NX045]"):]
        self.profile.write_text(self.profile.read_text().replace("nixos-25.11", "nixos-26.11"))
        self.follow_help(said)
        self.assertNotIn("[NX", self.user.run("imagegen check; imagegen build shop; grep nixos-26.11 out/shop/flake/flake.lock"))

    def test_an_upgrade_moves_nixpkgs_and_systemd_but_not_the_state_version(self) -> None:
        self.user.edit('  target: {nixos: "26.11"}\n', "")
        self.user.edit("nixos-26.11", "nixos-25.11")
        self.user.run("git -C $KEYS/nixpkgs branch nixos-25.11; imagegen pin shop; imagegen build shop")
        self.user.run("grep 'systemd 258' out/shop/node01/report/index.html")
        wanted = self.revisions() | {"nixpkgs": self.commit("nixpkgs")}
        self.commit("disko")
        said = self.user.run("imagegen check")
        self.user.edit("nixos-25.11", "nixos-26.11")
        self.follow_help(said)
        self.assertEqual(self.revisions(), wanted)
        self.assertNotIn("[NX", self.user.run("imagegen check"))
        self.user.run("""imagegen build shop; grep 'systemd 261' out/shop/node01/report/index.html
            grep -r 'stateVersion = .*"25.11"' out/shop/flake/nodes/node01""")

    def test_the_lock_of_an_own_flake_names_its_release(self) -> None:
        self.write(self.user.path / "flake.nix", """{ inputs.nixpkgs.url = "github:NixOS/nixpkgs/nixos-26.11";
            outputs = _: { nixosConfigurations.one = { }; }; }""")
        self.user.run("git add flake.nix; nix --extra-experimental-features nix-command flake lock; imagegen init --flake .")
        self.assertNotIn("[NX", self.user.run("imagegen check machines"))
        self.assertIn("nixos-27.05 in your flake.nix", self.user.run("IMAGEGEN_TODAY=2027-07-01 imagegen check machines"))
