"""Holds the linter against the systemd of this machine: a line has a finding if its program complains of it."""
import re
import subprocess
from pathlib import Path

from linter import SYSTEM, LintCase
from networkd import INSTALLED

VERSION = subprocess.run(["systemctl", "--version"], capture_output=True, text=True, check=True).stdout.split()[1]

# § is a name of its own in each line.
TMPFILES = [
    *(f"{kind} /§{rest}" for kind in "fFwdDevqQpLcbCxXrRzZtThHaAky" for rest in ("", " - - - - word") if kind not in "CaA"),
    *(f"{kind}{mark} /§ - - - - {rest}" for kind, rest in [("d", "-"), ("f", "YWJj")] for mark in [*"+!-=$?*", "!!", "+!"]),
    *(f"d /§ {mode}" for mode in ["755", "0755", "~755", ":755", "~:755", "7777", "17777", "8", "rwx", "root", '""', "~", "-7"]),
    *(f"d /§ - {user}" for user in ["root", ":root", "5", "-7", "65535", "4294967295", "%u", "root:root", "web", "root web"]),
    *(f"d /§ - - - {age}" for age in ["1h", "~1h", "a:1h", "~aM:1h", "aM:~1h", "z:1h", ":1h", "1x", "0", "infinity", "1d12h"]),
    *(f"d /§%{letter}" for letter in "abBgGHlmotuUvwWDEidn%"),
    "d", "d §", "d %t/§", "d %u/§", 'd "/§ a"', 'd "/§', "d /§\\x20a", "d /§ - - - - -", "d /§ - - - - # note", "d /§ # note",
    "; note", "# note", "d ~/§", "d /§ \\", "c /§ - - - - 1:2", "c /§ - - - - 1", "c /§ - - - - 99999:2", "h /§ - - - - +C",
    "h /§ - - - - +Q", "t /§ - - - - user.a=b", "a /§ - - - - u:root:rwx", "a /§", "f /§ - - - - %Z", "f /§ - - - - \\q",
    "f~ /§ - - - - !!", "f~ /§ - - - - YWJj", "f^ /§", "C /§ - - - - /etc", "C /§ - - - - etc",
]
SYSUSERS = [
    "u §", "u! §", "g! §", "g §", "m § g", "m §", "r - 5-9", "r - 5", "r § 5-9", "r -", "r - 9-5", "r - a", "x §", "uu §", "u",
    "u -", "g -", "m - g", "; note", "# note", "u §.a", "u 1§", "u _§", "u -§", "u A§", "u §é", "u " + "a" * 31, "u " + "b" * 32,
    *(f"u § {number}" for number in ["5", "5:0", "-:root", "5:root", "-:-", "/a", "a", "-7", "65535", "05", "5:", ":5"]),
    *(f"g § {rest}" for rest in ["5", "/a", "5:6", "a", '- "a"', "- - /a", "- - - -"]),
    *(f"m § {rest}" for rest in ["g a", "g - - -", "5", "a.b"]),
    *(f"u § - {rest}" for rest in ['"a:b"', '"a b"', "a b", "a /a b", "a /a/../b", "a /a//b/", "a /a:b", "a /a /b c", '"a',
                                   "- - - # note", "%Z", "%o", '"" "" ""', "a / /bin/sh"]),
]


class Columns(LintCase):
    def compare(self, directory: str, lines: list[str], command: list[str]) -> None:
        """The programs only change the temporary root."""
        files = {f"etc/{directory}/{n}.conf": line.replace("§", f"n{n}") + "\n" for n, line in enumerate(lines)}
        self.write({**SYSTEM, "etc/os-release": "ID=a\n", "etc/machine-id": "1" * 32 + "\n", **files})
        found = {one["file"].removeprefix("./") for one in self.lint("--root", ".", "--systemd-version", VERSION)}
        self.assertGreater(min(len(found), len(files) - len(found)), 15)
        for name, line in files.items():
            said = subprocess.run([*command, f"--root={self.top}", self.top / name], capture_output=True, text=True, check=False)
            with self.subTest(line):
                self.assertEqual(name in found, f"{name}:1" in said.stderr or "ignoring" in said.stderr or said.returncode != 0, said.stderr)

    def test_tmpfiles(self):
        self.compare("tmpfiles.d", TMPFILES, ["systemd-tmpfiles", "--boot", "--clean"])

    def test_sysusers(self):
        self.compare("sysusers.d", SYSUSERS, ["systemd-sysusers", "--dry-run"])


HEADS = {"network": "[Match]\nName=eth0\n", "link": "[Match]\nOriginalName=eth0\n", "netdev": "[NetDev]\nName=n§\nKind={kind}\n"}
KINDS = {"Bond": "bond", "Bridge": "bridge", "VLAN": "vlan", "VXLAN": "vxlan", "Tunnel": "gre", "Tap": "tap", "NetDev": "dummy",
         "WireGuard": "wireguard", "WireGuardPeer": "wireguard", "MACVLAN": "macvlan", "Peer": "veth", "VRF": "vrf"}
# What people write, right and wrong.
SETTINGS = {
    "network Network": [
        "Address=10.0.0.1/24", "Address=10.0.0.256/24", "Address=10.0.0.1/33", "Address=10.0.0.1/24 # lan", "Adress=10.0.0.1/24",
        "Address=fd00::1/64", "Address=fd00:::1/64", "Address=10.0.0.1/24 10.0.0.2/24", "Gateway=10.0.0.1", "Gateway=10.0.0.1/24",
        "Gateway=router", "DNS=10.0.0.1 10.0.0.2", "DNS=10.0.0.1,10.0.0.2", "DNS=10.0.0.1:53", "DNS=1.1.1.1#one.example",
        "DHCP=ipv4", "DHCP=true", "DHCP=ip4", "dhcp=yes", "DHCP yes", "Label=a", "Domains=~. lan", "X-Own=1",
        "LinkLocalAddressing=ipv6", "IPv6AcceptRA=maybe", "IPv4Forwarding=yes", "MTUBytes=9000", "NTP=0.pool.example"],
    "network Route": ["Destination=10.0.0.0/8", "Destination=default", "Metric=100", "Metric=high", "Gateway=_dhcp4", "Scope=lnk"],
    "network Link": ["MTUBytes=9000", "MTUBytes=9k", "RequiredForOnline=degraded:routable", "MACAddress=02:00:00:00:01"],
    "network Netwrok": ["DHCP=yes"],
    "netdev Bond": ["Mode=802.3ad", "Mode=lacp", "MIIMonitorSec=100ms", "TransmitHashPolicy=layer3+4", "MinLinks=two"],
    "netdev VLAN": ["Id=10", "Id=5000", "ID=10"],
    "netdev WireGuardPeer": ["AllowedIPs=10.0.0.0/8, fd00::/8", "AllowedIPs=10.0.0.0/40", "Endpoint=vpn.example:51820"],
    "netdev WireGuard": ["PrivateKey=/etc/wg0.key", "PrivateKey=abc", "PrivateKey=" + "A" * 43 + "="],
    "netdev Wireguard": ["ListenPort=51820"],
    "link Link": ["Name=lan0", "NamePolicy=kernel path", "NamePolicy=kernal", "MACAddressPolicy=none", "Duplex=ful", "MTU=9000"],
}
# None of them is a sample of scripts/tables/generate-network-keys.
VALUES = ["true", "off", "42", "2000", "70000", "-3", "auto", "eth1", "10.1.2.3", "10.1.2.3/16", "fd00::5", "fd00::/48", "30s",
          "2min 5s", "64K", "1.5M", "1G", "50%", "52:54:00:12:34:56", "0x10", "3 4", "10-20", "10.1.2.3 10.1.2.4", "/etc/a"]


class Networkd(LintCase):
    def verdicts(self, settings: list[tuple[str, str, str]]) -> list[tuple[str, bool, str]]:
        """Of each format, section and line: whether the linter has an error for it, and what the program says."""
        files = {
            f"f{n}.{form}": HEADS[form].replace("§", str(n)).format(kind=KINDS.get(section, "dummy")) + f"[{section}]\n{line}\n"
            for n, (form, section, line) in enumerate(settings)}
        self.write({"systemd/network/" + name: text for name, text in files.items()})
        # The programs only name a key that they ignore when they log more, and these files are not whole.
        errors = {(Path(one["file"]).name, one["line"]) for one in self.lint(".", "--systemd-version", VERSION)
                  if one["code"] < "NW008"}
        said = INSTALLED.complaints(files)
        ends = {name: (text.count("\n") - 1, text.count("\n")) for name, text in files.items()}
        return [(f"{name} {setting}", any((name, line) in errors for line in ends[name]),
                 "".join(said[name].get(line, "") for line in ends[name]))
                for name, setting in zip(files, settings, strict=True)]

    def test_common_settings_get_the_verdict_of_the_program(self):
        settings = [(*head.split(), line) for head, lines in SETTINGS.items() for line in lines]
        self.assertEqual([row for row in self.verdicts(settings) if row[1] != bool(row[2])], [])

    def test_no_value_that_the_program_takes_is_an_error(self):
        program = Path(INSTALLED.networkd[0]).read_bytes()
        keys = sorted({(section.decode(), key.decode()) for section, key in re.findall(rb"\0(\w+)\.([A-Z]\w+)(?=\0)", program)})
        common = {"Network", "Address", "Route", "Link", "DHCPv4", "DHCPv6", "DHCPServer", "IPv6AcceptRA", "RoutingPolicyRule"}
        rows = self.verdicts([
            ("network" if section in common else "netdev", section, f"{key}={value}")
            for section, key in keys if section in common or section in KINDS and key != "Kind" for value in VALUES])
        self.assertEqual([row[0] for row in rows if row[1] and not row[2]], [])
        dropped = [row for row in rows if row[2]]
        self.assertGreater(len(dropped), 3000)
        self.assertGreater(sum(row[1] for row in dropped) / len(dropped), 0.7)

    def test_a_file_for_no_interface_is_an_error(self):
        files = {"a.network": "[Network]\nDHCP=yes\n", "b.network": "[Match]\nName=*\n", "c.netdev": "[NetDev]\nName=c\n",
                 "d.netdev": "[NetDev]\nKind=dummy\n", "e.netdev": "[NetDev]\nName=e\nKind=dummy\n", "f.link": "[Link]\nName=f\n"}
        self.write(files)
        found = {one["file"] for one in self.lint(".") if one["code"] == "NW004"}
        self.assertEqual(found, {name for name, said in INSTALLED.complaints(files).items() if said})
        self.assertEqual(len(found), 4)

    def test_the_files_of_this_machine_s_systemd_are_quiet(self):
        self.write({})
        self.assertEqual(self.codes("/usr/lib/systemd/network", "/usr/lib/tmpfiles.d", "/usr/lib/sysusers.d"), [])
        self.assertRegex(self.last_line, r"\d\d other files")
