"""Quick fixes, hover, definitions and completion."""

import pytest
from editor import MISTYPED, PROGRAM, SERVICE

WEB, NODE, FLEET = (f"profiles/lab/{name}.yaml" for name in ("services/web", "nodes/node01", "fleet"))


@pytest.mark.parametrize("client", ["visual-studio-code", "neovim"])
async def test_a_fix_behind_an_emoji_mends_the_finding(unstarted, client):
    editor = unstarted
    await editor.start(client)
    editor.type("web.service", "[Service]\r\nExecStart=/bin/echo 😀 %Q é\r\n")
    [found] = await editor.findings("web.service", "SY018")
    fix = (await editor.actions("web.service", found))["Fix SY018: replace '%' with '%%'"]
    editor.apply(fix)
    assert editor.read("web.service") == "[Service]\r\nExecStart=/bin/echo 😀 %%Q é\r\n"
    assert "SY018" not in await editor.codes("web.service")


@pytest.mark.parametrize("other, is_safe", [("", True), ("Nice=1\n", False)])
async def test_a_fix_is_preferred_unless_it_overrides_a_line(editor, other, is_safe):
    editor.type("web.service", f"[Service]\nExecStart=/bin/true\n{other}nice=5\n")
    [found] = await editor.findings("web.service", "SY005")
    fix = (await editor.actions("web.service", found))["Fix SY005: replace 'nice' with 'Nice'"]
    assert fix.is_preferred == is_safe


@pytest.mark.parametrize("name, wrong, right", [
    (WEB, "requries", "requires"), (WEB, "Environment", "environment"), (WEB, "exce", "exec"),
    (NODE, "sevrer", "server")])
async def test_a_fix_mends_a_misspelt_word_of_a_profile(editor, name, wrong, right):
    editor.add_fleet()
    editor.replace(name, right, wrong)
    [found] = [found for found in await editor.findings(name) if editor.covered(name, found.range) == wrong]
    [fix] = (await editor.actions(name, found)).values()
    assert fix.title == f"Fix {found.code}: replace '{wrong}' with '{right}'"
    editor.apply(fix)
    assert editor.read(name) == (editor.root / name).read_text()


async def test_a_word_that_is_like_no_other_has_no_fix(editor):
    editor.add_fleet()
    editor.replace(NODE, "roles:", "xylophone:")
    [found] = await editor.findings(NODE)
    assert await editor.actions(NODE, found) == {}


@pytest.mark.parametrize("end", ["\n", "\r\n"])
async def test_a_comment_above_a_continued_line_ignores_its_finding(editor, end):
    editor.type("web.service", f"[Service]{end}ExecStart=/bin/echo \\{end}  %Q{end}")
    before = await editor.codes("web.service")
    [found] = await editor.findings("web.service", "SY018")
    editor.apply((await editor.actions("web.service", found))["Ignore SY018 here"])
    assert editor.read("web.service").startswith(f"[Service]{end}# imagegen: ignore[SY018]{end}ExecStart=")
    assert await editor.codes("web.service") == [code for code in before if code != "SY018"]


async def test_no_comment_is_offered_where_it_would_not_count(editor):
    editor.type("web.service", "[Service]\n# imagegen: ignore[SY018]\nExecStart=/bin/web\n")
    [found] = await editor.findings("web.service", "SY090")
    assert "Ignore SY090 here" not in await editor.actions("web.service", found)


async def test_hover_explains_a_finding_as_the_command_does(editor):
    editor.type("web.service", MISTYPED)
    hover = await editor.hover("web.service", "Res|trat")
    explained = editor.run(PROGRAM, "explain", "SY001", check=True).stdout
    assert all(line.strip() in hover.contents.value for line in explained.splitlines())
    assert editor.covered("web.service", hover.range) == "Restrat"


@pytest.mark.parametrize("section, line, page, more", [
    ("Service", "Restart=no", "service", "`on-failure`"), ("Service", "ProtectSystem=full", "exec", "`strict`"),
    ("Service", "KillMode=mixed", "kill", "`mixed`"), ("Service", "MemoryZSwapMax=1G", "resource-control", "or later"),
    ("Unit", "After=a.service", "unit", "adds to"), ("Install", "Also=a.service", "unit", "`[Install]`")])
async def test_hover_links_a_directive_to_its_manual(editor, section, line, page, more):
    editor.type("web.service", f"{SERVICE}[{section}]\n{line}\n")
    text = (await editor.hover("web.service", "|" + line)).contents.value
    assert f"/systemd.{page}.html#{line.split('=')[0]}=)" in text and more in text


@pytest.mark.parametrize("name, marked, title", [
    (WEB, "service: web\nstart:\n  time|out: 5s\n", "start.timeout"),
    (WEB, "service: web\nports: {api: {t|cp: 80}}\n", "ports.NAME.tcp"),
    (WEB, "service: web\ncommand: [{each: store, p|ort: api}]\n", "each.port"),
    (NODE, "node: node01\noverride: {web: {wa|nts+: [store]}}\n", "wants"),
    (FLEET, "defaults: {disk: {lay|out: lvm}}\n", "disk.layout"),
    (".imagegen.yaml", "lint: {base|line: a.json}\n", "lint.baseline")])
async def test_hover_shows_the_manual_of_a_key(editor, name, marked, title):
    editor.add_fleet()
    editor.type(name, marked.replace("|", ""))
    assert f"### {title}\n\n**What it sets:**" in (await editor.hover(name, marked)).contents.value


async def test_names_of_units_lead_to_their_files(editor):
    for name in "units/db.service", "units/mail@.service", "units/built.service.in", "other/far.service":
        editor.write(name, SERVICE)
    editor.write("units/mail@own.service.d/a.conf", "[Service]\nNice=1\n")
    (editor.root / "units/sql.service").symlink_to("db.service")
    editor.type("units/new.service", SERVICE)
    wanted = {
        "db.service": ["units/db.service"], "sql.service": ["units/db.service"], "mail@a.service": ["units/mail@.service"],
        "mail@%i.service": ["units/mail@.service"], "mail@own.service": ["units/mail@.service"],
        "built.service": ["units/built.service.in"], "new.service": ["units/new.service"],
        "far.service": ["other/far.service"], "network.target": []}
    editor.type("units/web@.service", "[Unit]\nDescription=db.service\nAfter=" + "\\\n ".join(wanted) + "\n" + SERVICE)
    assert {word: await editor.definition("units/web@.service", f"{word[:6]}|{word[6:]}") for word in wanted} == wanted
    assert await editor.definition("units/web@.service", "Description=d|b") == []
    editor.type("units/mail@own.service.d/a.conf")
    assert await editor.definition("units/mail@own.service.d/a.conf", "Ni|ce") == ["units/mail@.service"]


@pytest.mark.parametrize("name, marked, wanted", [
    (WEB, "service: web\nrequires: [st|ore.ready]\n", ["services/store"]),
    (WEB, "service: web\ncommand: [{each: st|ore, port: api}]\n", ["services/store"]),
    (WEB, "service: web\ndescription: st|ore\n", []),
    (WEB, "service: web\nwants: [no|thing]\n", []),
    (NODE, "node: node01\nroles:\n  - se|rver\n", ["roles/server"]),
    (NODE, "node: node01\nservices+: [store, w|eb]\n", ["services/web"]),
    (NODE, "node: node01\noverride: {w|eb: {}}\n", ["services/web"]),
    (FLEET, "groups: {a: {service: store, voters: [node0|2]}}\n", ["nodes/node02"]),
    (FLEET, "defaults: {services: [w|eb]}\n", ["services/web"])])
async def test_names_in_profiles_lead_to_their_files(editor, name, marked, wanted):
    editor.add_fleet()
    editor.type(name, marked.replace("|", ""))
    assert await editor.definition(name, marked) == [f"profiles/lab/{file}.yaml" for file in wanted]


@pytest.mark.parametrize("name, marked, label, result, absent", [
    ("a.timer", "|", "[Timer]", "[Timer]", "[Service]"),
    ("a.service.in", "[Se|", "[Service]", "[Service]", "[Timer]"),
    ("a.socket.d/b.conf", "[|]\n", "[Socket]", "[Socket]\n", "[Service]"),
    ("a.service", "[Service]\r\nRest|\r\n", "Restart", "[Service]\r\nRestart=\r\n", "After"),
    ("a.service", "[Service]\n[Unit]\nAf|=b\n", "After", "[Service]\n[Unit]\nAfter=b\n", "Restart"),
    ("a.service.d/b.conf", "[Service]\n|", "MemoryMax", "[Service]\nMemoryMax=", "OnCalendar"),
    ("a.service", "[Service]\nRestart=on-|f", "on-failure", "[Service]\nRestart=on-failure", "yes"),
    ("a.service", "[Service]\nNoNewPrivileges=|\n", "yes", "[Service]\nNoNewPrivileges=yes\n", "always"),
    ("a.service", "[Unit]\nAfter=x.service d|", "db.service", "[Unit]\nAfter=x.service db.service", "a.service"),
    ("a.service", "[Install]\nWantedBy=|", "timers.target", "[Install]\nWantedBy=timers.target", "yes"),
    ("a@.service", "[Service]\nExecStart=/a 😀%| b", "%i", "[Service]\nExecStart=/a 😀%i b", "%Q"),
    (WEB, "service: web\nreq|\n", "requires", "service: web\nrequires: \n", "service"),
    (WEB, "start:\n  |\n", "timeout", "start:\n  timeout: \n", "requires"),
    (WEB, "start: {type: notify, t|}\n", "timeout", "start: {type: notify, timeout: }\n", "type"),
    (WEB, "start:\n  restart: |\n", "always", "start:\n  restart: always\n", "timeout"),
    (WEB, "requires: [s|\n", "store", "requires: [store\n", "server"),
    (NODE, "serv|\n", "services=", "services=: \n", "roles="),
    (NODE, "pack|\n", "packages+", "packages+: \n", "roles+"),
    (NODE, "serv|+: []\n", "services", "services+: []\n", "services+"),
    (NODE, "services=: [s|\n", "store", "services=: [store\n", "server"),
    (WEB, "pack|\n", "packages", "packages: \n", "packages="),
    (NODE, "roles:\n  - |\n", "server", "roles:\n  - server\n", "store")])
async def test_completion_offers_what_fits_the_place(editor, name, marked, label, result, absent):
    editor.add_fleet()
    editor.write("db.service", SERVICE)
    proposals = await editor.proposals(name, marked)
    assert proposals[label] == result and absent not in proposals


@pytest.mark.parametrize("marked", [
    "[Service]\n# Rest|", "[Service]\nCPUQuota=50%|", "[Service]\nExecStart=/a %%|", "[X-Own]\nRest|"])
async def test_completion_offers_nothing_elsewhere(editor, marked):
    assert await editor.proposals("a.service", marked) == {}


async def test_the_linter_knows_every_specifier_that_is_offered(editor):
    specifiers = await editor.proposals("a@.service", "[Service]\nExecStart=/a %|")
    editor.type(".imagegen.yaml", "lint: {systemd-version: 262}\n")
    editor.type("a@.service", "[Service]\nExecStart=/a %Q " + " ".join(specifiers))
    assert [editor.covered("a@.service", found.range) for found in await editor.findings("a@.service", "SY018")] == ["%Q"]


@pytest.mark.parametrize("name, marked, label, absent", [
    ("web.container", "[Container]\nPubl|", "PublishPort", "ExecStart"), ("web.container", "[|", "[Container]", "[Socket]"),
    ("web.container", "[Container]\nImage=a\n[Service]\nRest|", "Restart", "PublishPort"),
    ("web.container", "[Container]\nImage=a\nNetwork=|", "front.network", "lan.network"),
    ("eth0.network", "[Match]\nName=eth0\n[Network]\nGate|", "Gateway", "IPForward"),
    ("eth0.network", "[Match]\nName=eth0\n[Network]\nDHCP=|", "ipv4", "kernel"),
    ("eth0.network", "[Match]\nName=eth0\n[Network]\nBridge=|", "br0", "eth0"),
    ("v.netdev", "[NetDev]\nKind=vlan\n[|", "[VLAN]", "[Bond]")])
async def test_completion_knows_quadlets_and_networkd(editor, name, marked, label, absent):
    editor.write("front.network", "[Network]\nDriver=bridge\n")
    editor.write("lan.network", "[Match]\nName=eth1\n")
    editor.write("br0.netdev", "[NetDev]\nName=br0\nKind=bridge\n")
    proposals = await editor.proposals(name, marked)
    assert label in proposals and absent not in proposals


async def test_quadlets_and_networkd_lead_to_the_files_that_they_name(editor):
    for name, text in {"front.network": "[Network]\nDriver=bridge\n", "db.container": "[Container]\nImage=a\n",
                       "web.env": "A=1\n", "20-bridge.netdev": "[NetDev]\nName=br0\nKind=bridge\n"}.items():
        editor.write(name, text)
    editor.type("web.container", "[Unit]\nAfter=db.container\n[Container]\nNetwork=front.network\nEnvironmentFile=web.env\n")
    editor.type("lan.network", "[Match]\nName=eth0\n[Network]\nBridge=br0\n")
    for name, marked, file in [("web.container", "fro|nt", "front.network"), ("web.container", "db.con|tainer", "db.container"),
                               ("web.container", "web.e|nv", "web.env"), ("lan.network", "br|0", "20-bridge.netdev")]:
        assert await editor.definition(name, marked) == [file]
    assert "podman-systemd.unit(5)" in (await editor.hover("web.container", "Net|work=")).contents.value
