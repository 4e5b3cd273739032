"""Findings while typing."""

import json

import pytest
from editor import MISTYPED, PROGRAM, SERVICE
from lsprotocol import types

NODE = "profiles/lab/nodes/node0{}.yaml".format


@pytest.mark.parametrize("client", ["visual-studio-code", "neovim", "emacs"])
async def test_findings_come_unasked_and_follow_the_unsaved_text(unstarted, client):
    editor = unstarted
    await editor.start(client)
    editor.write("web.service", SERVICE)
    editor.type("web.service", MISTYPED)
    published = await editor.client.wait_for_notification(types.TEXT_DOCUMENT_PUBLISH_DIAGNOSTICS)
    [found] = [found for found in published.diagnostics if found.code == "SY001"]
    assert (published.version, found.severity) == (editor.version, types.DiagnosticSeverity.Error)
    assert editor.covered("web.service", found.range) == "Restrat"
    assert "\nhelp: " in found.message
    editor.type("web.service", SERVICE)
    assert "SY001" not in await editor.codes("web.service")


@pytest.mark.parametrize("offered, chosen", [(None, "utf-16"), (["utf-8", "utf-16"], "utf-8"), (["x", "utf-32"], "utf-32")])
@pytest.mark.parametrize("mark, end", [("", "\n"), ("\ufeff", "\r\n")])
async def test_positions_count_as_agreed(unstarted, offered, chosen, mark, end):
    editor = unstarted
    await editor.start(encodings=offered)
    assert editor.encoding == chosen
    editor.type("web.service", f"{mark}[Service]{end}ExecStart=/bin/echo {'😀é𝄞語' * 40} %Q{end}")
    [found] = await editor.findings("web.service", "SY018")
    assert editor.covered("web.service", found.range) == "%Q"
    assert "SY018" in (await editor.hover("web.service", "%|Q")).contents.value
    assert await editor.hover("web.service", "|語 %Q") is None


async def test_the_mark_of_a_file_that_is_not_open_does_not_count(editor):
    editor.write("web.service.d/a.conf", "\ufeff[Servcie]\r\nNice=1\r\n")
    editor.type("web.service", SERVICE)
    [found] = await editor.findings("web.service.d/a.conf")
    assert "Servcie" in editor.covered("web.service.d/a.conf", found.range)


async def test_findings_are_those_of_the_commands(editor):
    editor.add_fleet()
    editor.write(NODE(2), editor.read(NODE(2)).replace("10.1.0.12", "10.1.0.11"))
    editor.write("web.service", MISTYPED + "Type=forming\nUser=\nMemoryMax=2GB\n")
    for name, words in ("web.service", ["lint", "web.service"]), (NODE(2), ["check"]):
        run = editor.run(PROGRAM, *words, "--format", "json")
        printed = {(found["code"], found["line"], found["column"])
                   for found in json.loads(run.stdout)["diagnostics"] if found["file"] == name}
        editor.type(name)
        shown = {(found.code, found.range.start.line + 1, found.range.start.character + 1)
                 for found in await editor.findings(name)}
        assert printed and shown == printed


async def test_a_change_in_one_unit_changes_the_findings_of_another(editor):
    editor.write("b.service", SERVICE)
    editor.type("a.service", "[Unit]\nWants=b.service\nAfter=b.service\n" + SERVICE)
    assert "GR002" not in await editor.codes("a.service")
    editor.type("b.service", "[Unit]\nWants=a.service\nAfter=a.service\n" + SERVICE)
    [found] = await editor.findings("a.service", "GR002")
    places = {editor.name(other.location.uri): other.location.range for other in found.related_information}
    assert "a.service" in editor.covered("b.service", places["b.service"])
    editor.close("b.service")
    assert "GR002" not in await editor.codes("a.service")
    assert await editor.findings("b.service") == []


async def test_a_change_in_one_profile_makes_and_clears_findings_in_files_that_are_not_open(editor):
    editor.add_fleet()
    editor.replace(NODE(1), "10.1.0.11", "10.1.0.12")
    [found] = await editor.findings(NODE(2), "FL031")
    assert editor.covered(NODE(2), found.range) == "10.1.0.12"
    assert [editor.name(other.location.uri) for other in found.related_information] == [NODE(1)]
    editor.replace(NODE(1), "10.1.0.12", "10.1.0.11")
    assert await editor.findings(NODE(2), "FL031") == []


async def test_a_finding_of_two_runs_is_shown_once(editor):
    editor.type("web.service", SERVICE)
    editor.type("web.service.d/a.conf", "[Service]\nRestrat=no\n")
    assert await editor.codes("web.service.d/a.conf") == ["SY001"]


async def test_settings_apply_unsaved_saved_and_changed_by_another_program(editor):
    editor.type("units/web.service", MISTYPED)
    editor.type(".imagegen.yaml", "lint: {ignore: [SY001]}\n")
    assert "SY001" not in await editor.codes("units/web.service")
    editor.type(".imagegen.yaml", "lint: {ignroe: [SY001]}\n")
    assert "SY001" in await editor.codes("units/web.service")
    [found] = await editor.findings(".imagegen.yaml")
    assert editor.covered(".imagegen.yaml", found.range) == "ignroe"
    editor.close(".imagegen.yaml")
    assert await editor.findings(".imagegen.yaml") == []

    assert [wish.method for wish in editor.client.registrations] == [types.WORKSPACE_DID_CHANGE_WATCHED_FILES]
    editor.write(".imagegen.yaml", "lint: {ignore: [SY001]}\n")
    editor.client.workspace_did_change_watched_files(types.DidChangeWatchedFilesParams(
        [types.FileEvent(editor.uri(".imagegen.yaml"), types.FileChangeType.Created)]))
    assert "SY001" not in await editor.codes("units/web.service")
    (editor.root / ".imagegen.yaml").unlink()
    editor.client.text_document_did_save(types.DidSaveTextDocumentParams(editor.document("units/web.service")))
    assert "SY001" in await editor.codes("units/web.service")


@pytest.mark.parametrize("folder", ["", "elsewhere", None])
@pytest.mark.parametrize("name", [
    "web.service", "new/directories/web.service", "web.service.in", "web.service.d/override.conf",
    "web.service.d/.#override.conf0123456789abcdef", ".#web.service0123456789abcdef", "scp://host/etc/web.service"])
async def test_units_are_linted_under_any_of_their_names_with_or_without_a_folder(unstarted, folder, name):
    await unstarted.start(folder=folder)
    unstarted.type(name, MISTYPED)
    assert "SY001" in await unstarted.codes(name)


async def test_settings_are_checked_against_the_rules_without_a_unit(editor):
    editor.type(".imagegen.yaml", "lint: {ignore: [SY001, QQ001]}\n")
    [found] = await editor.findings(".imagegen.yaml")
    assert editor.covered(".imagegen.yaml", found.range) == "QQ001"


async def test_a_file_counts_under_the_name_that_the_settings_give_it(editor):
    editor.write(".imagegen.yaml", "lint: {installed-as: {limits.txt: web.service.d/limits.conf}}\n")
    editor.write("web.service", SERVICE)
    editor.type("limits.txt", "[Service]\nRestrat=no\n")
    assert await editor.codes("limits.txt") == ["SY001"]
    assert await editor.definition("limits.txt", "|Restrat") == ["web.service"]


async def test_the_file_of_systemctl_edit_takes_the_place_of_the_drop_in(editor):
    name = "web.service.d/.#override.conf0123456789abcdef"
    editor.write("web.service", SERVICE)
    editor.write("web.service.d/override.conf", "[Service]\nRestrat=no\n")
    editor.write(name, "[Service]\nNice=1\n")
    editor.type(name)
    assert await editor.codes(name) == await editor.codes("web.service.d/override.conf") == []


async def test_a_fleet_needs_no_folder_and_may_use_the_one_beside_it(unstarted):
    editor = unstarted
    await editor.start(folder=None)
    editor.add_fleet("fleets/lab")
    editor.write("fleets/big/fleet.yaml", "fleet: {schema: 1, name: big, imagegen: 0.6.0}\nuses: ../lab\n")
    editor.type("fleets/big/nodes/node04.yaml", "node: node04\nroles: [server]\nservcies: []\n")
    assert "servcies" in (await editor.findings("fleets/big/nodes/node04.yaml"))[0].message
    assert await editor.definition("fleets/big/nodes/node04.yaml", "[s|erver") == ["fleets/lab/roles/server.yaml"]


async def test_places_keep_the_editors_way_through_a_link(unstarted):
    editor = unstarted
    editor.write("real/web.service.d/a.conf", "[Service]\nRestrat=no\n")
    (editor.root / "link").symlink_to("real")
    await editor.start(folder="link")
    editor.type("link/web.service", SERVICE)
    assert await editor.codes("link/web.service.d/a.conf") == ["SY001"]


async def test_other_files_get_a_line_in_the_log_and_no_finding(editor):
    editor.type("compose.yaml", "services: {web: [\n")
    assert await editor.findings("compose.yaml") == []
    editor.type("compose.yaml", "services: {}\n")
    assert await editor.findings("compose.yaml") == []
    assert ["compose.yaml" in line.message for line in editor.client.log_messages] == [True]


async def test_a_file_that_is_too_large_says_so(editor):
    editor.type("web.service", SERVICE + "#" * (1 << 20))
    [found] = await editor.findings("web.service")
    assert "too large" in found.message


UNIT = """[Unit]\r
Description=Café 😀 "%i"
After=db@%i.service \\
  # 𝄞
  network.target
[Service]
ExecStart=/bin/sh -c 'echo ${A} %%'
Restart=on-failure
"""
PROFILE = """service: web # 😀
description: "Café 𝄞"
requires: [store.ready]
command:
  - {program: server}
start: {restart: always}
"""


@pytest.mark.parametrize("name, text", [("web@.service", UNIT), ("profiles/lab/services/web.yaml", PROFILE)],
                         ids=["unit", "profile"])
async def test_every_prefix_of_a_file_gets_answers_with_places_inside_it(editor, name, text):
    editor.add_fleet()
    codes = set()
    for length in range(len(text) + 1):
        editor.type(name, text[:length])
        for found in await editor.findings(name):
            codes.add(found.code)
            editor.covered(name, found.range)
        await editor.completions(name, "|")
        await editor.definition(name, "|")
    assert len(codes) > 3 and None not in codes
