"""Users, path entries, downloads, the time zone and `from: [{each}]` become the options of the real nixpkgs."""

import sys

from real_nixos import ROOT, evaluate

sys.path.append(str(ROOT / "Tests/Tool/Commands"))
import test_baseline as profiles


class Host(profiles.BaselineCase):
    def test_a_whole_host_evaluates_and_has_what_its_profile_says(self):
        access = {"authorized-keys": [profiles.KEY], "users": {"editor": {"keys": [profiles.OTHER_KEY], "groups": ["editors"], "uid": 2001}}}
        self.write_fleet(target=profiles.NIXOS, access=access, **{"time-zone": "Asia/Tokyo"})
        download = {"sha256": "ab" * 32}
        self.write_service(
            "app", program={"sh": {"nix": "nixpkgs#bash", "executable": "bash"}}, ports={"metrics": {"tcp": 9100, "from": [{"each": "monitor"}]}},
            files={"dumps": {"path": "/srv/dumps", "directory": True, "group": "editors", "mode": "2775"},
                   "inside": {"path": "/etc/site/enabled", "link": "available"}, "outside": {"path": "/srv/latest", "link": "dumps"},
                   "config": {"yaml": {"port": {"port": "metrics"}}, "group": "editors", "mode": "0644"},
                   "list": download | {"url": "https://my.example/list.txt"},
                   "theme": download | {"url": "https://my.example/theme.tar.gz", "path": "/srv/theme"}})
        self.write("services/monitor.yaml", {"service": "monitor", "files": {"note": {"text": "a"}}})
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"], disk=profiles.disk("a"))
        self.write_node("b", {"lan": "10.9.0.12"}, ["monitor"], disk=profiles.disk("b"))
        self.type("imagegen secrets shop && imagegen build --all")
        found = evaluate(self.path / "out/shop/flake", """with nixosConfigurations.a.config; builtins.seq system.build.toplevel.drvPath {
            editor = { inherit (users.users.editor) uid isNormalUser extraGroups; inherit (users.users.editor.openssh.authorizedKeys) keys; };
            rootKeys = users.users.root.openssh.authorizedKeys.keys; hasGroup = users.groups ? editors; zone = time.timeZone;
            rules = lib.concatLines systemd.tmpfiles.rules + builtins.toJSON systemd.tmpfiles.settings;
            tables = builtins.toJSON (lib.mapAttrs (name: table: table.content) networking.nftables.tables);
            list = environment.etc."app/list".source.url; config = { inherit (environment.etc."app/config.yaml") group mode; };
            links = map (name: environment.etc.${name}.source) [ "site/enabled" "imagegen/srv/latest" ]; }""")
        self.assertEqual(found["editor"], {"uid": 2001, "isNormalUser": True, "extraGroups": ["editors"], "keys": [profiles.OTHER_KEY]})
        self.assertEqual([found[key] for key in ("rootKeys", "hasGroup", "zone", "list", "config", "links")],
                         [[profiles.KEY], True, "Asia/Tokyo", "https://my.example/list.txt", {"group": "editors", "mode": "0644"},
                          ["/etc/site/available", "/srv/dumps"]])
        for pattern in "/srv/dumps.*2775.*editors|/srv/dumps.*editors.*2775", "/srv/latest.*/etc/imagegen/srv/latest", "/srv/theme":
            self.assertRegex(found["rules"], pattern)
        self.assertRegex(found["tables"], r"10\.9\.0\.12[^\\]*9100|9100[^\\]*10\.9\.0\.12")
