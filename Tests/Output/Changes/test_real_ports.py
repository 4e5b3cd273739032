"""The real nftables judges what `diff` says of Debian's ports. Tests/Output/RealNixOS/ports.py does that for NixOS."""

from port_pairs import disagreements, random_pairs
from profile_edits import ProfileFleet


def test_diff_opens_and_closes_exactly_what_nftables_does(tmp_path):
    edits = random_pairs()
    fleet = ProfileFleet(tmp_path, edits, "debian")
    fleet.run("build", "--all", "--out", "next")

    def rules(output):
        paths = {edit.name: tmp_path / output / "f" / edit.name / "files/etc/imagegen/firewall.nft" for edit in edits}
        return {name: path.read_text() if path.exists() else "" for name, path in paths.items()}

    assert disagreements(edits, fleet.diff(), [rules("out"), rules("next")]) == {}
