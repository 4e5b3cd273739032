"""The table of edits: `diff` and `review` give each its right answer, on both systems, and the installer agrees."""

import functools
import json
import pathlib
import shutil
import subprocess
import tempfile

import pytest
from edited_fleet import IMAGEGEN, heaviest
from profile_edits import OTHER_EDITS, PORT_EDITS, ProfileFleet

SYSTEMS = ["debian", "nixos"]
UNIT_LISTS = ["restarts", "reloads", "starts", "stops"]


def each(edits):
    return pytest.mark.parametrize("edit", edits, ids=lambda edit: edit.name)


@pytest.fixture(scope="module")
def compared():
    """Returns a function that gives a fleet with all edits, and what `diff` and `review` say about its nodes."""
    with tempfile.TemporaryDirectory(prefix="edits-") as top:
        @functools.cache
        def compare(system, has_firewall):
            directory = pathlib.Path(top) / f"{system}-{has_firewall}"
            directory.mkdir()
            fleet = ProfileFleet(directory, PORT_EDITS + (OTHER_EDITS if has_firewall else []), system, has_firewall)
            return fleet, fleet.diff(), fleet.reviewed()
        yield compare


def meanings(node):
    return "; ".join(change["meaning"] for change in node["changes"])


@each(PORT_EDITS)
@pytest.mark.parametrize("has_firewall", [True, False], ids=["firewall", "open"])
@pytest.mark.parametrize("system", SYSTEMS)
def test_a_port_opens_if_its_callers_grow_and_closes_if_they_shrink(compared, system, has_firewall, edit):
    _, diff, review = compared(system, has_firewall)
    expected = [[name] if name else [] for name in (edit.ports if has_firewall else edit.open_ports)]
    for node in diff[edit.name], review.get(edit.name, {}):
        assert [node.get("opens", []), node.get("closes", [])] == expected
    assert "cannot be classified" not in meanings(diff[edit.name])
    if any(expected):
        assert heaviest(change["class"] for change in diff[edit.name]["changes"]) == "port"


@each(OTHER_EDITS)
@pytest.mark.parametrize("system", SYSTEMS)
def test_an_edit_has_its_class_and_its_effect_on_the_unit(compared, system, edit):
    _, diff, review = compared(system, True)
    node, reviewed = diff[edit.name], review.get(edit.name, {"kinds": []})
    kind = edit.kind[system] if isinstance(edit.kind, dict) else edit.kind
    assert heaviest(change["class"] for change in node["changes"]) == (kind or "content")
    assert heaviest(reviewed["kinds"]) == kind
    assert [verb for verb in UNIT_LISTS if f"{edit.name}.service" in node[verb]] == [edit.unit] * bool(edit.unit)
    assert {verb: reviewed.get(verb, []) for verb in UNIT_LISTS} == {verb: node[verb] for verb in UNIT_LISTS}
    assert edit.says in meanings(node)
    assert "cannot be classified" not in meanings(node)


def make_root(path, fleet, name):
    """Makes the files that the installer looks for on a Debian host."""
    texts = {"etc/os-release": 'ID=debian\nVERSION_ID="12"\n', "etc/hostname": f"{name}\n", "etc/group": "root:x:0:\napp:x:0:\nada:x:0:\n",
             "etc/passwd": "root:x:0:0::/root:/bin/sh\napp:x:0:0::/:/bin/false\nada:x:0:0::/home/ada:/bin/sh\n",
             "etc/imagegen/keys.d/release.pub": (fleet.directory / "secrets/f/keys/release.pub").read_text(),
             "etc/ssh/sshd_config": "Include /etc/ssh/sshd_config.d/*.conf\nUsePAM yes\n"}
    for file, text in texts.items():
        (path / file).parent.mkdir(parents=True, exist_ok=True)
        (path / file).write_text(text)
    for directory in "etc/systemd/system", "opt", "usr/bin", "usr/local/bin", "usr/sbin", "var/lib":
        (path / directory).mkdir(parents=True)
    (path / "bin").symlink_to("usr/bin")
    for program in "usr/bin/sh", "usr/bin/kill", "usr/bin/sudo", "usr/sbin/nft", "usr/local/bin/imagegen-install":
        (path / program).write_text("#!")
        (path / program).chmod(0o755)


def run_installer(root, *arguments, output):
    (bundle,) = output.glob("bundle/*.tar")
    secrets = ["--secrets", output / "extra-files"] if (output / "extra-files").exists() else []
    command = ["unshare", "--user", "--map-root-user", f"{IMAGEGEN}-install", *arguments, bundle, "--root", root, *secrets]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def next_output(compared, tmp_path_factory):
    output = tmp_path_factory.mktemp("next")
    compared("debian", True)[0].run("build", "--all", "--out", output)
    yield output
    shutil.rmtree(output)


@each(PORT_EDITS + OTHER_EDITS)
def test_the_installer_plans_what_diff_has_announced(compared, next_output, tmp_path, edit):
    fleet, diff, _ = compared("debian", True)
    make_root(tmp_path, fleet, edit.name)
    run_installer(tmp_path, "install", "--no-start", output=fleet.directory / "out/f" / edit.name)
    plan = json.loads(run_installer(tmp_path, "plan", "--json", output=next_output / "f" / edit.name))
    node = diff[edit.name]
    # The installer counts a new unit among those that restart, and a new firewall among those that reload.
    firewall = [unit for unit in node["starts"] if unit == "imagegen-firewall.service"]
    assert plan["restart"] == sorted({*node["restarts"], *node["starts"]} - {*firewall})
    assert (plan["reload"], plan["stop"]) == (sorted(node["reloads"] + firewall), node["stops"])
