"""What the hosts start with. Tests that start at the same time would each make a missing system, so run these first."""

from hosts import EQUIPPED
from lab import NODES, LabCase

PROGRAMS = "for name in curl nix git gcc swift busybox; do ! command -v $name >/dev/null || echo $name; done"


class Bare(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/bare", {"node01": NODES["node01"]}
    programs = ()

    def test_a_host_has_no_program_of_this_machine(self) -> None:
        self.assertCountEqual(self.lab.on("node01", PROGRAMS).split(), self.programs)
        self.assertEqual(self.lab.on("node01", ". /etc/os-release; echo $VERSION_ID"), self.debian)


class Debian12(Bare):
    debian = "12"


class Equipped(Bare):
    packages, programs = EQUIPPED, ("curl", "nix")
