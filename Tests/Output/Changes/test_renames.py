"""Nodes that are added, deleted or renamed."""

import pathlib
import re

import pytest
from edited_fleet import Fleet, node_profile

ZFS = "{layout: zfs, device: /dev/disk/by-id/virtio-d1, serial: d1, size: 40GiB, volumes: {root: shared}}"
MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs/operating/changes.md"


def fleet_of(directory, *profiles):
    fleet = Fleet(directory)
    fleet.write({f"nodes/{profile.split()[1]}.yaml": profile for profile in profiles})
    fleet.run("secrets", "f")
    fleet.build_and_commit()
    return fleet


def replace_node(fleet, name, profile):
    (fleet.profiles / f"nodes/{name}.yaml").unlink()
    fleet.write({f"nodes/{profile.split()[1]}.yaml": profile})


def statuses(fleet):
    return {name: node["status"] for name, node in fleet.diff().items() if "status" in node}


def host_id(fleet, node):
    return re.search(r'hostId = "(\w+)"', (fleet.directory / f"out/f/flake/nodes/{node}/network.nix").read_text())[1]


def test_an_added_and_a_deleted_node_take_one_line_each(tmp_path):
    fleet = fleet_of(tmp_path, node_profile("a", 11), node_profile("b", 12))
    replace_node(fleet, "b", node_profile("c", 13))
    assert fleet.run("diff", "--fail-on", "port").endswith("\nf/c: added to the fleet\nf/b: removed from the fleet\n")
    assert statuses(fleet) == {"b": "removed", "c": "added"}
    assert [len(fleet.diff()[name]["changes"]) for name in "bc"] == [1, 1]
    assert "- f/b: removed from the fleet\n- f/c: added to the fleet\n" in fleet.run("review", "HEAD", "--fail-on", "port")


def test_a_node_that_was_only_not_built_is_not_called_new(tmp_path):
    fleet = Fleet(tmp_path)
    fleet.write({"nodes/a.yaml": node_profile("a", 11), "nodes/b.yaml": node_profile("b", 12)})
    fleet.run("build", "a")
    assert statuses(fleet) == {}
    fleet.run("diff", "b", "--fail-on", "wipe", status=1)


@pytest.mark.parametrize(("number", "disk"), [
    (11, ZFS.replace("d1", "d2")),
    (12, ZFS.replace(", serial: d1", "")),
    (12, ZFS.replace("/dev/disk/by-id/virtio-d1", "/dev/vda")),
], ids=["mac", "device", "serial"])
def test_a_mac_address_or_a_disk_makes_a_rename(tmp_path, number, disk):
    fleet = fleet_of(tmp_path, node_profile("a", 11, ZFS))
    replace_node(fleet, "a", node_profile("b", number, disk))
    assert statuses(fleet) == {"b": "renamed"}
    assert fleet.diff()["b"]["renamedFrom"] == "f/a"
    assert "renamed from f/a" in fleet.run("diff", "b")
    assert "renamed from f/a" in fleet.run("review", "HEAD")


@pytest.mark.parametrize("device", ["/dev/sda", "'/dev/disk/by-path/pci-0000:00:1f.2-ata-1'", "/dev/vda, serial: root"])
def test_a_disk_name_that_other_machines_can_have_makes_no_rename(tmp_path, device):
    disk = f"{{layout: lvm, device: {device}, size: 40GiB, volumes: {{root: rest}}}}"
    others = [node_profile("c", 13, disk)] if "serial" in device else []
    fleet = fleet_of(tmp_path, node_profile("a", 11, disk), *others)
    replace_node(fleet, "a", node_profile("b", 12, disk))
    assert statuses(fleet) == {"a": "removed", "b": "added"}


def test_a_host_without_nixos_is_known_by_its_mac_address(tmp_path):
    host = 'mac: "52:54:00:09:00:01"\naddresses: {lan: 10.9.0.11}\ntarget: {distribution: debian, version: "13"}\n'
    fleet = Fleet(tmp_path)
    fleet.replace("fleet.yaml", '  target: {nixos: "26.11"}\n', "")
    fleet.replace("fleet.yaml", "inputs:", "# inputs:")
    fleet.write({"nodes/a.yaml": "node: a\n" + host})
    fleet.build_and_commit()
    replace_node(fleet, "a", "node: b\n" + host)
    assert statuses(fleet) == {"b": "renamed"}


def test_a_renamed_node_is_compared_with_its_former_self(tmp_path):
    fleet = Fleet(tmp_path)
    fleet.write({"nodes/a.yaml": node_profile("a", 11, rest="nix: m.nix\n"), "m.nix": "{ networking.firewall.allowedTCPPorts = [ 80 ]; }"})
    fleet.build_and_commit()
    replace_node(fleet, "a", node_profile("b", 11, rest="nix: m.nix\n"))
    fleet.replace("m.nix", "80", "80 81")
    assert fleet.diff()["b"]["opens"] == ["tcp 81"]
    assert "host-id" not in fleet.run("diff")
    fleet.assert_gates("reboot")


def test_the_manual_renames_a_zfs_node_and_keeps_its_host_id(tmp_path):
    fleet = fleet_of(tmp_path, node_profile("db1", 11, ZFS))
    former_id = host_id(fleet, "db1")
    section = MANUAL.read_text().split("## Rename a node\n")[1].split("\n## ")[0].replace("shop", "f")
    rename, finish = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
    fleet.run_script(rename)
    line = re.search(r"`(host-id: .*?)`", fleet.run("review", "HEAD", "--fail-on", "reboot", status=1))[1]
    assert former_id in line
    assert line in fleet.run("diff", "--fail-on", "reboot", status=1)
    fleet.replace("nodes/pg1.yaml", "disk:", line + "\ndisk:")
    assert "host-id" not in fleet.run("review", "HEAD")
    host_key = (fleet.directory / "out/f/db1/extra-files/etc/ssh/ssh_host_ed25519_key.pub").read_text()
    fleet.run_script(re.sub(r"imagegen deploy .*", "imagegen build f", finish))
    assert host_id(fleet, "pg1") == former_id
    assert (fleet.directory / "out/f/pg1/extra-files/etc/ssh/ssh_host_ed25519_key.pub").read_text() == host_key


def test_a_renamed_fleet_changes_the_host_ids_too(tmp_path):
    fleet = fleet_of(tmp_path, node_profile("a", 11, ZFS))
    fleet.replace("fleet.yaml", "name: f", "name: g")
    fleet.git("mv", "profiles/f", "profiles/g")
    review = fleet.run("review", "HEAD", "--fail-on", "reboot", status=1)
    assert "renamed from f/a" in review
    assert host_id(fleet, "a") in review
