"""A stranger's repository makes the server neither run a program nor read outside."""

import os

import pytest
from editor import MISTYPED, PROGRAM, SERVICE

NODE = "profiles/lab/nodes/node01.yaml"


def stand_in(path, log):
    path.write_text(f"#!/bin/sh\necho {path.name} >>'{log}'\n")
    path.chmod(0o755)
    return str(path)


def check(editor, programs):
    editor.run(PROGRAM, "check", env=os.environ | {"PATH": f"{programs}:{os.environ['PATH']}"})


@pytest.fixture
def outside(tmp_path):
    (tmp_path / "outside").mkdir()
    (tmp_path / "outside/db.service").write_text(SERVICE + "Confidential=1\n")
    (tmp_path / "outside/a.conf").write_text("[Service]\nConfidential=1\n")
    (tmp_path / "outside/settings").write_text("lint: {confidential: 1}\n")
    return tmp_path / "outside"


def everything_shown(editor):
    return str(editor.client.diagnostics).lower()


@pytest.mark.parametrize("link, target", [
    ("web.service.d", ""), ("web.service.d/a.conf", "a.conf"), (".imagegen.yaml", "settings")])
async def test_a_link_out_of_the_tree_is_not_followed(editor, outside, link, target):
    editor.write("web.service", MISTYPED)
    (editor.root / link).parent.mkdir(exist_ok=True)
    (editor.root / link).symlink_to(outside / target)
    assert "confidential" in editor.run(PROGRAM, "lint", "web.service").stdout.lower()
    editor.type("web.service")
    assert any(link in found.message and "leads out of" in found.message for found in await editor.findings("web.service"))
    assert "confidential" not in everything_shown(editor) and "delete" not in everything_shown(editor)


async def test_a_linked_unit_is_no_definition_and_hides_no_finding(editor, outside):
    (editor.root / "db.service").symlink_to(outside / "db.service")
    editor.type("web.service", "[Unit]\nAfter=db.service\n" + MISTYPED)
    assert "SY001" in await editor.codes("web.service")
    assert await editor.definition("web.service", "d|b.service") == []


async def test_an_open_link_is_linted_without_its_neighbours(editor, outside):
    (outside / "db.service.d").mkdir()
    (outside / "a.conf").rename(outside / "db.service.d/a.conf")
    (editor.root / "db.service").symlink_to(outside / "db.service")
    editor.type("db.service", MISTYPED)
    assert "SY001" in await editor.codes("db.service") and "confidential" not in everything_shown(editor)


async def test_a_fleet_cannot_use_one_outside(editor, outside):
    (outside / "fleet.yaml").write_text("confidential: 1\n")
    editor.type("lab/fleet.yaml", "fleet: {schema: 1, name: lab, imagegen: 0.6.0}\nuses: ../../outside\n")
    assert await editor.findings("lab/fleet.yaml") and "confidential" not in everything_shown(editor)


async def test_nix_and_hooks_are_not_run(editor, programs, tmp_path):
    log = tmp_path / "ran"
    editor.add_fleet()
    for name in "nix", "nix-instantiate":
        stand_in(programs / name, log)
    stand_in(editor.root / "profiles/lab/notify", log)
    editor.write("profiles/lab/fleet.yaml", editor.read("profiles/lab/fleet.yaml") + "rollout: {after: ./notify}\n")
    editor.write("profiles/lab/own.nix", "{ ... }: { }\n")
    editor.write(NODE, editor.read(NODE) + "nix: own.nix\n")
    editor.type(NODE)
    assert await editor.findings(NODE) == [] and not log.exists()
    check(editor, programs)
    assert "nix-instantiate" in log.read_text()


@pytest.mark.parametrize("key", ["core.fsmonitor", "filter.own.clean", "filter.own.process"])
async def test_git_runs_no_program_of_the_repository(editor, programs, tmp_path, key):
    log, fleet = tmp_path / "ran", "profiles/lab/fleet.yaml"
    editor.add_fleet()
    editor.write(fleet, editor.read(fleet).replace("{version: 1.0.0, sequence: 1, epoch: 2025-12-12}", "{from: git}"))
    editor.write(".gitattributes", "* filter=own\n")
    for words in (["init"], ["add", "."], ["-c", "user.name=A", "-c", "user.email=a@example.org", "commit", "-m", "A"],
                  ["config", key, stand_in(tmp_path / "program", log)], ["config", "filter.own.required", "true"]):
        editor.run("git", *words, check=True)
    # git filters a file whose time has changed.
    os.utime(editor.root / NODE, (1, 1))
    editor.type(fleet)
    assert "git" not in " ".join(found.message for found in await editor.findings(fleet)) and not log.exists()
    check(editor, programs)
    assert log.exists()


async def test_control_characters_of_a_file_do_not_reach_the_editors_terminal(editor):
    editor.type("web.service", SERVICE + "Restart=\x1b[2J\u202e\n")
    shown = "".join(found.message for found in await editor.findings("web.service"))
    assert "[2J" in shown and "\x1b" not in shown and "\u202e" not in shown
