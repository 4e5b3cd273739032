"""What `diff` and `review` say about edits to a node's own Nix modules."""

import json

import pytest
from edited_fleet import EditedFleet, Fleet, node_profile
from module_edits import EDITS, HASH, HEAD, KEY, PASSWORD, PORTS


@pytest.fixture(scope="module")
def edited(tmp_path_factory):
    return EditedFleet(tmp_path_factory.mktemp("edits"), EDITS)


def fleet_with(directory, module, rest="", files=None):
    fleet = Fleet(directory)
    fleet.write({"nodes/a.yaml": node_profile("a", 11, rest="nix: m.nix\n" + rest), "m.nix": module} | (files or {}))
    fleet.build_and_commit()
    return fleet


@pytest.mark.parametrize("edit", EDITS, ids=lambda edit: edit.name)
def test_an_edit_has_its_class_in_both_commands(edited, edit):
    assert (edited.class_in_diff(edit), edited.class_in_review(edit)) == (edit.kind, edit.kind), edited.meanings(edit)
    assert edit.says in edited.meanings(edit)


def test_no_password_is_printed(edited):
    printed = json.dumps([edited.nodes, edited.review])
    assert PASSWORD not in printed
    assert HASH not in printed


@pytest.mark.parametrize("name", ["time-zone", "unknown-option", "one-line", "mk-if", "wheel", "kernel-parameter", "disko-size"])
def test_an_edit_fails_its_own_gate_and_passes_the_next(tmp_path, name):
    edit = next(edit for edit in EDITS if edit.name == name)
    EditedFleet(tmp_path, [edit]).assert_gates(edit.kind)


def test_a_module_that_reads_its_node_follows_the_fleet_data(tmp_path):
    fleet = fleet_with(tmp_path, "{ lib, node, ... }: { boot.kernelParams = [ node.addresses.lan ]; }")
    fleet.replace("fleet.yaml", "0.1.0", "0.2.0")
    assert {change["class"] for change in fleet.diff()["a"]["changes"]} == {"content"}
    fleet.replace("nodes/a.yaml", "10.9.0.11", "10.9.0.12")
    fleet.assert_gates("reboot")


def test_a_new_node_matters_to_a_module_that_reads_the_fleet(tmp_path):
    fleet = fleet_with(tmp_path, f"{{ fleet, ... }}: {{ {PORTS} = [ (builtins.length (builtins.attrNames fleet.nodes)) ]; }}")
    fleet.write({"nodes/b.yaml": node_profile("b", 12)})
    fleet.assert_gates("port")


def test_a_comment_matters_where_the_flake_is_copied_into_the_system(tmp_path):
    fleet = fleet_with(tmp_path, "{ self, ... }: { environment.etc.source.source = self; } # a")
    fleet.replace("m.nix", "# a", "# b")
    fleet.assert_gates("restart")


def test_a_file_that_becomes_executable_is_a_change(tmp_path):
    fleet = fleet_with(tmp_path, "{ environment.etc.a.source = ./job; }", files={"job": "true\n"})
    (fleet.profiles / "job").chmod(0o755)
    fleet.assert_gates("restart")


def test_a_module_that_the_profile_adds_is_classified(tmp_path):
    fleet = fleet_with(tmp_path, "{ }", files={"x.nix": f"{{ {PORTS} = [ 80 ]; }}"})
    fleet.replace("nodes/a.yaml", "m.nix", "[m.nix, x.nix]")
    fleet.assert_gates("port")


@pytest.mark.parametrize("access", [f"{{admins: {{ann: [{KEY} ann]}}}}", f'{{password-hash: "$6$salt${"a" * 86}"}}'])
def test_a_login_in_the_profile_fails_the_port_gate(tmp_path, access):
    fleet = fleet_with(tmp_path, "{ }")
    fleet.replace("nodes/a.yaml", "nix:", f"access: {access}\nnix:")
    fleet.assert_gates("port")


def test_another_console_password_fails_the_port_gate(tmp_path):
    fleet = fleet_with(tmp_path, "{ }", f'access: {{password-hash: "$6$salt${"a" * 86}"}}\n')
    fleet.replace("nodes/a.yaml", "$salt$", "$pepper$")
    fleet.assert_gates("port")


def test_another_input_is_not_harmless(tmp_path):
    fleet = fleet_with(tmp_path, "{ }")
    fleet.replace("fleet.yaml", "nixos-26.11", "nixos-unstable")
    fleet.assert_gates("reboot")


INTRICATE = {
    "nested": "{ a = " + "[ " * 1000 + "80" + " ]" * 1000 + "; }",
    "chained": "let " + "".join(f"v{n} = [ v{n + 1} ]; " for n in range(2000)) + "v2000 = 80; in { a = v0; }",
    "doubling": "let " + "".join(f"v{n} = {{ a = v{n + 1}; b = v{n + 1}; }}; " for n in range(30)) + "v30 = 80; in v0",
    "circular": HEAD + "let a = b; b = a; f = x: f x; in { imports = [ ./m.nix a (f 80) ]; }",
}


@pytest.mark.parametrize("name", INTRICATE)
def test_a_module_that_cannot_be_followed_counts_as_a_reboot(tmp_path, name):
    fleet = fleet_with(tmp_path, INTRICATE[name])
    fleet.write({"m.nix": INTRICATE[name].replace(" 80", " 81")})
    assert "cannot be classified" in fleet.run("diff", "--fail-on", "reboot", status=1)


def test_the_bundle_of_a_nixos_node_is_not_listed(tmp_path):
    fleet = fleet_with(tmp_path, "{ }")
    fleet.replace("fleet.yaml", "0.1.0", "0.2.0")
    assert "bundle/" not in fleet.run("diff")
