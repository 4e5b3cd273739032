"""Stored descriptions: what they leave out, and what `diff` does without a usable one."""

import hashlib
import json

import pytest
from edited_fleet import CLASSES, Fleet, node_profile

HASH = "$6$salt$" + "x" * 86


@pytest.fixture
def fleet(tmp_path):
    fleet = Fleet(tmp_path)
    fleet.write({"nodes/a.yaml": node_profile("a", 11), "nodes/b.yaml": node_profile("b", 12)})
    fleet.build_and_commit()
    return fleet


def description(fleet, node="a"):
    return fleet.directory / f"out/f/{node}/description.json"


@pytest.mark.parametrize("text", [None, "", "{", '{"version": 1}', "[]"])
def test_without_a_usable_description_every_gate_fails_until_the_next_build(fleet, text):
    description(fleet).unlink()
    if text is not None:
        description(fleet).write_text(text)
    for kind in CLASSES:
        assert "build it again" in fleet.run("diff", "--fail-on", kind, status=1)
    assert fleet.diff()["a"]["wipes"] == []
    fleet.run("diff", "b", "--fail-on", "content")
    fleet.run("build", "a")
    fleet.run("diff", "--fail-on", "content")


def test_a_deleted_node_without_a_description_fails_every_gate(fleet):
    description(fleet).unlink()
    (fleet.profiles / "nodes/a.yaml").unlink()
    assert "f/a: removed from the fleet; the former build has no usable description" in fleet.run("diff", "--fail-on", "wipe", status=1)


def test_a_later_format_is_not_taken_for_damage(fleet):
    description(fleet).write_text('{"version": 2}')
    assert fleet.run("diff", status=3) == ""


@pytest.mark.parametrize("path", ["a/files/etc/hosts", "a/netboot/cmdline", "flake/nodes/a/services.nix", "flake/nodes/a/network.nix"])
def test_a_file_that_no_description_explains_counts_as_a_restart(fleet, path):
    with (fleet.directory / "out/f" / path).open("a") as file:
        file.write("edited\n")
    assert "cannot be classified" in fleet.run("diff", "--fail-on", "restart", status=1)


def test_a_description_has_no_secret_and_no_digest_of_one(fleet):
    fleet.replace("fleet.yaml", "defaults:", "secrets: {token: {kind: password}}\ndefaults:")
    fleet.write({"services/app.yaml": 'service: app\nprogram: {server: {nix: "nixpkgs#hello", executable: hello}}\n'
                                      "command: [{program: server}]\ncredentials: {token: {secret: token}}\n",
                 "nodes/a.yaml": node_profile("a", 11, rest=f'services: [app]\naccess: {{password-hash: "{HASH}"}}\n')})
    fleet.run("secrets", "f")
    fleet.build_and_commit()
    before = description(fleet).read_text()
    secrets = [path.read_bytes() for path in (fleet.directory / "out/f/a/extra-files").rglob("*") if path.is_file()]
    assert len(secrets) >= 3
    assert not [secret for secret in secrets if hashlib.sha256(secret).hexdigest()[:16] in before]
    fleet.run("secrets", "replace", "token")
    fleet.replace("nodes/a.yaml", "xxx", "yyy")
    assert fleet.diff()["a"]["restarts"] == ["app.service"]
    assert "password at the console" in fleet.run("review", "HEAD", "--fail-on", "port", status=1)
    fleet.run("build", "a")
    assert description(fleet).read_text() == before
    assert json.loads(before)["version"] == 1


def test_data_directories_are_read_as_systemd_reads_them(fleet):
    fleet.write({"services/app.yaml": "service: app\nprogram: {sh: {path: /bin/sh}}\ncommand: [{program: sh}]\nsandbox: {preset: none}\n"
                                      'unit: {Service: {StateDirectory: "store:link", ReadWritePaths: "-+/srv/mail +/run/app"}}\n',
                 "nodes/a.yaml": node_profile("a", 11, rest="services: [app]\n")})
    fleet.run("build", "a")
    assert json.loads(description(fleet).read_text())["data"] == ["/srv/mail", "/var/lib/store"]


def test_without_a_former_build_every_gate_fails_until_the_next_build(fleet):
    fleet.replace("fleet.yaml", '{nixos: "26.11"}', '{distribution: debian, version: "13"}')
    fleet.write({f"nodes/{name}.yaml": f"node: {name}\naddresses: {{lan: 10.9.0.{number}}}\n" for name, number in (("a", 11), ("b", 12))})
    (fleet.directory / "out").rename(fleet.directory / "elsewhere")
    fleet.run("diff")
    fleet.run("diff", "--fail-on", "wipe", status=1)
    fleet.run("build", "a")
    fleet.run("diff", "a", "--fail-on", "content")
    fleet.run("diff", "--fail-on", "wipe", status=1)


def test_a_module_that_forces_the_firewall_off_says_so(fleet):
    fleet.write({"off.nix": "{ lib, ... }: { networking.firewall.enable = lib.mkForce false; }\n",
                 "nodes/a.yaml": node_profile("a", 11, rest="nix: off.nix\n")})
    assert "without it, all ports are open" in fleet.run("diff", "--fail-on", "port", status=1)
