"""A command's status says what it has done, also on a full disk and beside another command."""

import re

from small_fleet import MACHINE
from test_data_defaults import EditCase

# It frees one page at a time on a full file system, and runs a command until that succeeds.
FULL_DISK = """unshare --map-root-user --mount bash -ec '
mkdir full; mount -t tmpfs -o size=64m none full; cp -a profiles full; cd full
%s >/dev/null 2>&1
cat /dev/zero >filler 2>/dev/null || true
for _ in $(seq 60); do
  truncate -s -4096 filler
  status=0; said=$(%s 2>&1) || status=$?
  echo "$status $(%s)"
  [ $status != 0 ] || break
done'"""


class Statuses(EditCase):
    def test_a_nixos_fleet_must_name_its_nixpkgs_and_keeps_its_state_version(self):
        self.write_fleet(MACHINE)
        self.write_node("")
        for command in "build", "pin shop":
            self.assertIn("error[NX057]", self.type(f"imagegen {command}", 1))
        line, = self.edits("NX057")
        self.add("fleet.yaml", line)
        self.type("imagegen build; grep -q nixos-25.11 out/shop/flake/flake.nix")
        self.edit("fleet.yaml", "nixos-25.11", "nixos-26.11")
        self.assertIn('"25.11"', self.type("imagegen build --quiet; grep -r stateVersion out/shop/flake/nodes"))

    def test_an_offline_plan_succeeds_without_a_terminal(self):
        self.write_node("")
        self.type("imagegen secrets shop; imagegen build; imagegen deploy shop --offline")

    def test_boot_arm_succeeds_and_says_so_exactly_when_it_has_armed_the_node(self):
        self.write_fleet(MACHINE + ", outputs+: [netboot]")
        self.add("fleet.yaml", "inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-26.11}}")
        self.write_node("")
        said = self.type(FULL_DISK % (
            "imagegen secrets shop >/dev/null 2>&1; imagegen publish n1 --to pxe --server 10.10.0.200",
            "imagegen boot arm n1 --to pxe --yes",
            'grep -c "^Armed until" <<<"$said"; imagegen boot list --to pxe | grep -c "n1 .* armed"'))
        self.assertEqual(set(re.findall(r"(\d) (\d)\n(\d)", said)), {("3", "0", "0"), ("0", "1", "1")}, said)

    def test_a_rename_changes_the_profiles_and_the_store_or_neither(self):
        self.add("fleet.yaml", "secrets: {old: {kind: password}}")
        self.write_node("")
        said = self.type(FULL_DISK % (
            "imagegen secrets shop", "imagegen secrets rename old new --yes",
            'echo $(grep -c "new:" profiles/shop/fleet.yaml) $(ls -A profiles/shop | wc -l)'))
        self.assertEqual(set(said.splitlines()), {"3 0 3", "0 1 3"}, said)

    def test_two_imports_never_both_succeed_with_one_edit_lost(self):
        self.type("printf 'Name,MAC\\nn1,52:54:00:00:07:01\\n' >a.csv; printf 'Name,Serial\\nn1,ABC123\\n' >b.csv")
        for _ in range(20):
            self.write_node("")
            said = self.type("""for name in a b; do (imagegen import csv $name.csv profiles/shop && echo succeeded) & done; wait""")
            keys = len(re.findall("mac|serial", (self.profiles / "nodes/n1.yaml").read_text()))
            self.assertEqual(said.count("succeeded"), keys, said)
            self.assertEqual(said.count("another program has changed it"), 2 - keys, said)
