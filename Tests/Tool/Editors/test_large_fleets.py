"""In a large fleet, the edited file gets its findings first, and the other nodes afterwards."""

import asyncio

NODE = "profiles/big/nodes/n{}.yaml".format
SERVICE = "profiles/big/services/app.yaml"


def add_large_fleet(editor):
    editor.write("profiles/big/fleet.yaml", """fleet: {schema: 1, name: big, imagegen: 0.7.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.9.0.0/24}}
defaults: {target: {distribution: debian, version: "12"}, services: [app]}
""")
    editor.write(SERVICE, """service: app
program: {server: {path: /usr/bin/app}}
packages: [app]
command: [{program: server}]
environment: {DB: {each: db, port: sql, as: "{address}:{port}", join: ","}}
""")
    editor.write("profiles/big/services/db.yaml", "service: db\nexisting-unit: db.service\nports: {sql: {tcp: 5432, from: [clients]}}\n")
    for number in range(10, 30):
        editor.write(NODE(number), f"node: n{number}\naddresses: {{lan: 10.9.0.{number}}}\n" + "services+: [db]\n" * (number == 29))


async def messages(editor, name):
    return [found.message for found in await editor.findings(name)]


async def eventually(editor, name, word):
    async with asyncio.timeout(60):
        while not any(word in found.message for found in editor.client.diagnostics.get(editor.uri(name), [])):
            await asyncio.sleep(0.05)


async def test_a_mistake_in_the_text_shows_before_one_in_another_node(editor):
    add_large_fleet(editor)
    editor.type(NODE(10))
    assert await messages(editor, NODE(10)) == []
    editor.replace(NODE(10), "addresses", "adresses")
    assert "adresses" in " ".join(await messages(editor, NODE(10)))
    editor.replace(NODE(10), "adresses: {lan: 10.9.0.10}", "addresses: {lan: 10.9.0.11}")
    assert await messages(editor, NODE(10)) + await messages(editor, NODE(11)) == []
    await eventually(editor, NODE(11), "10.9.0.11")


async def test_a_service_gets_no_finding_about_the_nodes_that_its_preview_leaves_out(editor):
    add_large_fleet(editor)
    editor.type(SERVICE)
    before = await messages(editor, SERVICE)
    editor.replace(SERVICE, "packages", "description: App\npackages")
    assert await messages(editor, SERVICE) == before
    editor.replace(SERVICE, "description", "descripton")
    assert "descripton" in " ".join(await messages(editor, SERVICE))
