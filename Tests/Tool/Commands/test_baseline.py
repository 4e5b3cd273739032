"""What `check` and `build` make of users, path entries, `yaml`, repositories and the nodes that a port admits."""

import json
import shutil

import yaml
from project import ProjectCase, shell

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl editor@example"
DEBIAN = {"distribution": "debian", "version": "13"}
NIXOS = {"nixos": "26.11"}
NETWORKS = {"lan": {"cidr": "10.9.0.0/24", "gateway": "10.9.0.1", "dns": ["10.9.0.1"], "site": "berlin"},
            "lab": {"cidr": "10.9.1.0/24", "gateway": "10.9.1.1", "dns": ["10.9.1.1"], "site": "berlin"},
            "home": {"cidr": "192.168.1.0/24", "gateway": "192.168.1.1", "dns": ["192.168.1.1"], "site": "paris"}, "public": {}}
DAEMON = {"program": {"sh": {"path": "/bin/sh"}}, "command": [{"program": "sh"}]}


def disk(node):
    return {"layout": "lvm", "device": f"/dev/disk/by-id/virtio-{node}", "serial": node, "size": "40GiB", "volumes": {"root": "rest"}}


class BaselineCase(ProjectCase):
    def setUp(self):
        super().setUp()
        shutil.rmtree(self.profiles)
        self.write_fleet()
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"])
        self.write_service("app")

    def write(self, path, value):
        (self.profiles / path).parent.mkdir(parents=True, exist_ok=True)
        (self.profiles / path).write_text(json.dumps(value, indent=1, ensure_ascii=False))

    def write_fleet(self, top=None, **defaults):
        defaults = {"target": DEBIAN, "firewall": "closed", "access": {"authorized-keys": [KEY]}} | defaults
        inputs = {"inputs": {"nixpkgs": {"url": "github:NixOS/nixpkgs/nixos-26.11"}}} if defaults["target"] == NIXOS else {}
        self.write("fleet.yaml", {"fleet": {"schema": 1, "name": "shop"}, "networks": NETWORKS, "defaults": defaults,
                                  "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"}} | inputs | (top or {}))

    def write_node(self, name, addresses, services, **more):
        self.write(f"nodes/{name}.yaml", {"node": name, "mac": f"52:54:00:09:00:{ord(name):x}", "addresses": addresses, "services": services} | more)

    def write_service(self, name, **keys):
        self.write(f"services/{name}.yaml", {"service": name} | DAEMON | {key.replace("_", "-"): value for key, value in keys.items()})

    def errors(self):
        findings = json.loads(shell("imagegen check --format json", self.path).stdout)["diagnostics"]
        return [f"{finding['code']} {finding['message']}; {finding.get('help')}" for finding in findings if finding["severity"] == "error"]

    def assert_refused(self, pattern):
        errors = self.errors()
        self.assertEqual(len(errors), 1, errors)
        self.assertRegex(errors[0], pattern)

    def built(self, path):
        self.type("imagegen build --all")
        return (self.path / "out/shop" / path).read_text()


class AdmittedNodes(BaselineCase):
    def setUp(self):
        super().setUp()
        self.write_service("app", ports={"metrics": {"tcp": 9100, "from": [{"each": "monitor"}]}})
        self.write_service("monitor", files={"targets": {"json": {"each": "app", "port": "metrics", "as": "{address}:{port}"}}})

    def admitted(self):
        return sorted({line.split()[2] for line in self.built("a/files/etc/imagegen/firewall.nft").splitlines()
                       if "saddr" in line and "9100" in line})

    def test_the_nodes_of_the_service_are_admitted_at_the_addresses_that_they_connect_from(self):
        self.assertEqual(self.admitted(), [])
        self.write_node("b", {"lan": "10.9.0.12"}, ["monitor"])
        self.write_node("c", {"lab": "10.9.1.13"}, ["monitor"])
        self.write_node("d", {"lan": "10.9.0.14"}, [])
        self.assertEqual(self.admitted(), ["10.9.0.12", "10.9.1.13"])

    def test_a_node_whose_address_is_unknown_is_an_error(self):
        self.write_service("monitor")
        for addresses, cause in (({"lan": "dhcp"}, "no fixed address in network lan"), ({"home": "192.168.1.5"}, "neither an address")):
            self.write_node("b", addresses, ["monitor"])
            self.assert_refused(f"FL020 port metrics cannot admit b, because it has {cause}")
        self.write_node("b", {"public": "93.184.216.34"}, ["monitor"])
        self.assertEqual(self.admitted(), ["93.184.216.34"])

    def test_a_reference_from_another_service_is_refused_with_the_entry_that_admits_it(self):
        self.write_service("other", files={"targets": {"json": {"each": "app", "port": "metrics", "as": "{address}"}}})
        self.write_node("b", {"lan": "10.9.0.12"}, ["other"])
        self.assert_refused(r"the firewall closes port metrics of app.*`\{each: other\}`")
        self.write_service("app", ports={"metrics": {"tcp": 9100, "from": [{"each": "other"}]}})
        self.assertEqual(self.errors(), [])

    def test_an_unknown_service_is_an_error(self):
        self.write_service("app", ports={"metrics": {"tcp": 9100, "from": ["local", {"each": "monitr"}]}})
        self.assert_refused("no service named monitr; did you mean monitor")

    def test_a_list_of_nodes_can_be_limited_to_a_role_or_a_site(self):
        self.write("roles/edge.yaml", {"role": "edge"})
        self.write_service("app", ports={"metrics": {"tcp": 9100, "from": ["clients"]}})
        self.write_node("b", {"lab": "10.9.1.12"}, ["app"], roles=["edge"])
        self.write_node("c", {"home": "192.168.1.5"}, ["app"], roles=["edge"])
        self.write_node("d", {"lan": "10.9.0.14"}, ["monitor"])
        for limits, names in (({"role": "edge"}, "b c"), ({"site": "berlin"}, "a b"), ({"role": "edge", "site": "paris"}, "c")):
            self.write_service("monitor", files={"names": {"json": {"each": "app", "port": "metrics", "as": "{name}"} | limits}})
            self.assertEqual(json.loads(self.built("d/files/etc/monitor/names.json")), names.split())
        self.write_service("monitor", files={"names": {"json": {"each": "app", "port": "metrics", "as": "{name}", "site": "berln"}}})
        self.assert_refused("no site named berln; did you mean berlin")


class Users(BaselineCase):
    def write_users(self, users, target=DEBIAN, **access):
        users = {name: {"keys": [OTHER_KEY]} | more for name, more in users.items()}
        self.write_fleet(target=target, access={"authorized-keys": [KEY], "users": users} | access)

    def test_an_account_that_is_something_else_is_refused(self):
        self.write_service("app", user="app")
        for users, access, pattern in (
                ({"root": {}}, {}, "other than root"), ({"ada": {}}, {"admins": {"ada": [KEY]}}, "FL136 .* also an admin"),
                ({"deploy": {}}, {"user": "deploy"}, "FL136 .*`access.user`"), ({"app": {}}, {}, "FL136 .* the user of the service app"),
                ({"ada": {"uid": 2001}, "bob": {"uid": 2001}}, {}, "FL136 ada and bob both have"), ({"ada": {"uid": 33}}, {}, "from 1000")):
            self.write_users(users, **access)
            self.assert_refused(pattern)
        self.write_users({"sshd": {}}, NIXOS)
        self.assert_refused("sshd is a system account")

    def test_their_keys_reach_only_their_own_accounts(self):
        for target, outputs, allowed in ((DEBIAN, ["netboot", "cloud-init"], {"editor"}), (NIXOS, ["netboot"], {"configuration.nix"})):
            self.write_users({"editor": {}}, target)
            self.write_node("a", {"lan": "10.9.0.11"}, ["app"], disk=disk("a"), **{"outputs+": outputs})
            self.type("imagegen build --all")
            files = [path for path in (self.path / "out/shop").rglob("*") if path.is_file() and path.suffix != ".tar"]
            holders = {key: {path.name for path in files if key.split()[1].encode() in path.read_bytes()} for key in (KEY, OTHER_KEY)}
            self.assertEqual(holders[OTHER_KEY], allowed)
            self.assertGreater(len(holders[KEY]), len(allowed))

    def test_diff_and_the_report_say_what_a_user_may_do(self):
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"], disk=disk("a"))
        for target in DEBIAN, NIXOS:
            self.write_users({"editor": {}}, target)
            self.assertIn("no sudo", self.built("a/report/index.html"))
            self.write_users({"editor": {"groups": ["docker"]}}, target)
            said = " ".join(shell("imagegen diff a", self.path).stdout.split())
            self.assertIn("gains access as editor: the group docker, which amounts to being an admin", said)


class Files(BaselineCase):
    def test_yaml_has_the_values_of_json_for_a_real_parser(self):
        texts = ["no", "1.0", "012", "", " a ", "a: b #c", "two\nlines\n", 'q"\\', "é\u0085\u2028\t😀", "- x", "~", "2026-01-01", "<<"]
        value = {"texts": texts, "keys": {text: 1 for text in texts if text and text != "<<"}, "empty": [[], {}], "numbers": [1, -2, 0.5, True],
                 "deep": [{"a": [[1, 2], {"b": {"c": "d"}}], "e": "f"}]}
        self.write_service("app", files={"one": {"yaml": value}, "two": {"json": value}})
        (self.profiles / "services/app.yaml").write_text(
            (self.profiles / "services/app.yaml").read_text().replace("\u0085", "\\u0085").replace("\u2028", "\\u2028"))
        self.assertEqual(yaml.safe_load(self.built("a/files/etc/app/one.yaml")), value)
        self.assertEqual(json.loads(self.built("a/files/etc/app/two.json")), value)

    def test_entries_that_contradict_themselves_or_each_other_are_refused(self):
        for files, pattern in (
                ({"a": {"path": "/srv/a", "directory": True, "text": "x"}}, "text and directory cannot be combined"),
                ({"a": {"path": "/srv/a", "link": "b", "mode": "0644"}}, "mode and link cannot"),
                ({"a": {"path": "/srv/a", "link": "b", "absent": True}}, "link and absent cannot"),
                ({"a": {"absent": True}}, "no `path`"), ({"a": {"path": "/etc/passwd", "absent": True}}, "managed by the system"),
                ({"a": {"text": "x", "mode": "2755"}}, "only a directory"),
                ({"a": {"path": "/srv/a", "absent": True}, "b": {"path": "/srv/a/b", "text": "x"}}, "FL137 /srv/a is to be absent"),
                ({"a": {"path": "/srv/a", "directory": True}, "b": {"path": "/srv/a", "link": "x"}}, "FL137")):
            self.write_service("app", files=files)
            self.assert_refused(pattern)
        self.write_service("app", files={"a": {"path": "/srv/a/", "directory": True}, "b": {"path": "/srv/a/b", "text": "x", "absent": False},
                                         "c": {"path": "/srv/c", "link": {"file": "b"}}})
        self.assertEqual(self.errors(), [])

    def test_diff_names_each_entry_and_restarts_the_service_for_a_link(self):
        self.type("imagegen build --all")
        self.write_fleet(**{"time-zone": "Asia/Tokyo"})
        self.write_service("app", files={"a": {"path": "/srv/a", "directory": True, "mode": "2775"}})
        said = " ".join(shell("imagegen diff a", self.path).stdout.split())
        self.assertIn("/srv/a becomes a directory with mode 2775", said)
        self.assertIn("/etc/localtime becomes a link to /usr/share/zoneinfo/Asia/Tokyo", said)
        self.assertNotIn("restarts app", said)
        self.write_service("app", files={"a": {"path": "/srv/a", "link": "b"}})
        self.assertIn("restarts app", shell("imagegen diff a", self.path).stdout)

    def test_nixos_refuses_absent_with_the_option_to_use(self):
        self.write_fleet(target=NIXOS)
        self.write_service("app", files={"a": {"path": "/etc/a", "absent": True}})
        self.assert_refused("environment.etc")


class Repositories(BaselineCase):
    def repository(self, suite, **more):
        (self.profiles / "keys").mkdir(exist_ok=True)
        shutil.copy("/usr/share/keyrings/debian-archive-keyring.gpg", self.profiles / "keys/vendor.gpg")
        return {"vendor": {"url": "https://apt.my.example", "suite": suite, "key": "keys/vendor.gpg"} | more}

    def test_only_the_nodes_of_a_service_get_its_repository(self):
        self.write_service("app", repositories=self.repository("trixie-vendor"))
        self.write_node("b", {"lan": "10.9.0.12"}, [])
        self.assertIn("Suites: trixie-vendor", self.built("a/files/etc/apt/sources.list.d/imagegen-vendor.sources"))
        self.assertFalse((self.path / "out/shop/b/files/etc/apt/sources.list.d").exists())

    def test_a_suite_of_another_release_is_refused_for_that_node_unless_it_is_meant(self):
        self.write_node("b", {"lan": "10.9.0.12"}, [], target={"version": "12"})
        self.write_fleet({"repositories": self.repository("bookworm-vendor")})
        self.assert_refused("PR201 repository vendor is for bookworm, but a runs Debian 13.*`suite: trixie-vendor`.*`other-release: true`")
        for repository in self.repository("bookworm-vendor", **{"other-release": True}), self.repository("stable"):
            self.write_fleet({"repositories": repository})
            self.assertEqual(self.errors(), [])

    def test_two_repositories_with_one_name_have_to_be_equal(self):
        self.write_fleet({"repositories": self.repository("stable")})
        self.write_service("app", repositories=self.repository("stable"))
        self.assertEqual(self.errors(), [])
        self.write_service("app", repositories=self.repository("testing"))
        self.assert_refused("two different repositories named vendor")


class Wrappers(BaselineCase):
    def test_a_wrapper_is_refused_with_the_real_unit_unless_it_is_meant(self):
        for version, unit, real in (("13", "postgresql", "postgresql@17-main"), ("12", "postfix", "postfix@-"), ("13", "tor", "tor@default")):
            self.write_fleet(target=DEBIAN | {"version": version})
            self.write("services/app.yaml", {"service": "app", "existing-unit": unit})
            self.assert_refused(f"PR202 {unit}.service has no process.*`existing-unit: {real}`")
            for keys in {"existing-unit": real}, {"existing-unit": unit, "wrapper": True}:
                self.write("services/app.yaml", {"service": "app"} | keys)
                self.assertEqual(self.errors(), [])
        self.write("services/app.yaml", {"service": "app", "existing-unit": "postfix"})
        self.assertEqual(self.errors(), [])
        self.write_service("app", wrapper=True)
        self.assert_refused("wrapper is set without existing-unit")


class Advice(BaselineCase):
    def test_a_file_for_sudo_stays_roots_and_another_one_must_be_readable(self):
        self.write_service("app", user="app", files={"rule": {"path": "/etc/sudoers.d/app", "text": "# none", "mode": "0440"}})
        self.assertEqual(self.errors(), [])
        self.write_service("app", user="app", files={"rule": {"path": "/etc/app/rule", "text": "# none", "mode": "0440"}})
        self.assert_refused("PR041")

    def test_an_override_makes_a_file_absent_as_the_error_says(self):
        self.write_service("app", files={"note": {"text": "a"}})
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"], override={"app": {"files": {"note": {"path": "/etc/note", "absent": True}}}})
        self.assert_refused("text and absent cannot be combined.*`text: null`")
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"], override={"app": {"files": {"note": {"path": "/etc/note", "absent": True, "text": None}}}})
        self.assertEqual(self.errors(), [])

    def test_a_peer_with_dhcp_needs_only_names_from_dns(self):
        self.write_service("app", ports={"api": {"tcp": 9000, "from": ["peers"]}}, environment={"PEERS": {"each": "app", "port": "api", "as": "{host}", "join": ","}})
        self.write_node("b", {"lan": "dhcp"}, ["app"])
        self.write_fleet({"networks": {"lan": {"cidr": "10.9.0.0/24"}}})
        self.assertRegex(self.errors()[0], "FL020 .*set `names: dns`")
        self.write_fleet({"networks": {"lan": {"cidr": "10.9.0.0/24", "names": "dns"}}})
        self.assertEqual(self.errors(), [])
        self.write_fleet({"networks": {"lan": {"cidr": "10.9.0.0/24", "names": "dns"}}}, networkd=True)
        self.assertRegex(self.errors()[0], "FL020 .*has no DNS servers")


class Differences(BaselineCase):
    def test_diff_shows_a_changed_link_and_download_on_nixos(self):
        self.write_fleet(target=NIXOS)
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"], disk=disk("a"))
        for target, digest, command in ("b", "ab", "imagegen secrets shop && imagegen build --all"), ("c", "cd", "imagegen diff || :"):
            self.write("services/app.yaml", {"service": "app", "files": {
                "site": {"path": "/etc/site", "link": target}, "list": {"url": "https://my.example/list", "sha256": digest * 32}}})
            said = shell(command, self.path).stdout
        self.assertIn("changes /etc/site", said)
        self.assertIn("changes /etc/app/list", said)
