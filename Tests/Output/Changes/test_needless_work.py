"""Work follows the change: Nix starts once for all modules, and `review` skips only a fleet that cannot have changed."""

import os
import shutil
import subprocess

import pytest
from edited_fleet import IMAGEGEN, Fleet, node_profile

NAMES = [f"n{number}" for number in range(10, 18)]
SERVICE = """service: app
program: {server: {nix: "nixpkgs#hello", executable: hello}}
command: [{program: server}]
files: {config: {source: ../../etc/app.conf}}
"""


@pytest.fixture
def fleet(tmp_path):
    fleet = Fleet(tmp_path)
    for name in NAMES:
        fleet.write({f"nodes/{name}.yaml": node_profile(name, int(name[1:]), rest=f"nix: nix/{name}.nix\n"),
                     f"nix/{name}.nix": "{ imports = [ ./common.nix ]; }\n", "nix/common.nix": "{ }\n"})
    return fleet


def run_counting_nix(fleet, *arguments):
    """Returns the result of a command, and the files that it had Nix parse in each start."""
    log, spy = fleet.directory / "nix.log", fleet.directory / "bin/nix-instantiate"
    spy.parent.mkdir(exist_ok=True)
    spy.write_text(f'#!/bin/sh\necho "$@" >>{log}\nexec {shutil.which("nix-instantiate")} "$@"\n')
    spy.chmod(0o755)
    log.write_text("")
    result = subprocess.run(["unshare", "--user", "--net", IMAGEGEN, *arguments], cwd=fleet.directory, capture_output=True, text=True,
                            env=os.environ | {"PATH": f"{spy.parent}:{os.environ['PATH']}"}, check=False)
    return result, [[word for word in line.split() if word.endswith(".nix")] for line in log.read_text().splitlines()]


@pytest.mark.parametrize(("command", "count"), [("check", 9), ("build --all", 9), ("diff", 9), ("build n13", 2)])
def test_nix_parses_each_module_once_in_one_start(fleet, command, count):
    result, starts = run_counting_nix(fleet, *command.split())
    assert result.returncode == 0, result.stderr
    assert [len(files) for files in starts] == [count]


@pytest.mark.parametrize("command", ["secrets f", "secrets --check", "ssh n10", "logs n10", "status", "operators list"])
def test_a_command_that_uses_no_module_does_not_start_nix(fleet, command):
    assert run_counting_nix(fleet, *command.split())[1] == []


def test_every_broken_module_is_reported_and_nix_starts_only_a_few_times(fleet):
    fleet.write({"nix/n10.nix": "{ a = undefined; }\n"} | {f"nix/{name}.nix": "{\n a = ;\n}\n" for name in NAMES[2:]})
    for command in "check", "build --all", "diff":
        result, starts = run_counting_nix(fleet, *command.split())
        assert result.returncode == 1
        assert len(starts) <= 4
        said = result.stdout + result.stderr
        assert "nix/n10.nix:1:7: undefined variable" in said
        assert [name for name in NAMES if f"nix/{name}.nix:" in said] == [NAMES[0], *NAMES[2:]]
    assert not (fleet.directory / "out/f").exists()


@pytest.mark.parametrize(("script", "is_reported"), [
    ("echo text >README.md", False),
    ("echo b >etc/app.conf", True),
    ("echo /etc >>.gitignore; git rm -q --cached etc/app.conf", True),
    ("sed -i s/hello/cowsay/ profiles/base/services/app.yaml", True),
])
def test_review_follows_the_sources_and_the_base_of_a_fleet(fleet, script, is_reported):
    fleet.write({"../base/fleet.yaml": "fleet: {schema: 1, name: base}\n", "../base/services/app.yaml": SERVICE, "../../etc/app.conf": "a\n"})
    fleet.replace("fleet.yaml", "defaults:", "uses: ../base\ndefaults:\n  services: [app]")
    fleet.git("add", "-A")
    fleet.build_and_commit()
    fleet.run_script(script)
    fleet.run("review", "HEAD", "--fail-on", "content", status=int(is_reported))


def test_review_follows_a_source_behind_a_link(fleet):
    fleet.write({"services/app.yaml": SERVICE, "../../one/app.conf": "a\n", "../../two/app.conf": "b\n"})
    fleet.replace("fleet.yaml", "defaults:", "defaults:\n  services: [app]")
    fleet.run_script("ln -s one etc; git add -A")
    fleet.build_and_commit()
    fleet.run_script("ln -sfn two etc")
    assert "restarts app.service" in fleet.run("review", "HEAD")
