"""What only a whole project shows, and what a run says of it."""
import json

from linter import CONTAINER, SERVICE, SYSTEM, LintCase

DAEMON = "[Service]\nExecStart=/usr/bin/web\nRestart=always\nRestartSec=5\n"


def network(match: str, rest: str = "DHCP=yes") -> str:
    return f"[Match]\n{match}\n[Network]\n{rest}\n"


class Neighbours(LintCase):
    def test_a_network_file_is_hidden_only_by_one_that_matches_all_of_its_interfaces(self):
        for first, second, is_hidden in [
            ("Name=en*", "Name=enp2s0", True), ("Name=*", "MACAddress=02:00:00:00:00:01", True), ("Type=ether", "Name=eth0", True),
            ("Name=eth0 eth1", "Name=eth1\nHost=a", True), ("Name=enp2s0", "Name=en*", False), ("Name=en*", "Name=en0 wl0", False),
            ("Name=en*\nHost=a", "Name=en0", False), ("Name=!en*", "Name=en0", False), ("Type=ether", "Name=wlan0", False),
        ]:
            files = {"99-a.network": network(first), "lan.network": network(second)}
            self.assertEqual(self.found(files), ["NW013"] * is_hidden, (first, second))
        self.assertEqual(self.found({"a/99-a.network": network("Name=*"), "b/lan.network": network("Name=eth0")}), [])

    def test_the_name_that_the_help_gives_makes_the_file_apply(self):
        self.write({"10-all.network": network("Name=en*"), "50-lan.network": network("Name=en0")})
        self.assertIn("as 00-lan.network does", self.lint(".")[0]["help"])
        (self.top / "50-lan.network").rename(self.top / "00-lan.network")
        self.assertEqual(self.codes("."), [])

    def test_containers_may_share_what_they_cannot_take_from_each_other(self):
        for first, second in [
            ("ContainerName=%N", "ContainerName=%N"), ("ContainerName=a", "ContainerName=a\n[Unit]\nConflicts=a.service"),
            ("Volume=/srv/a:/a:Z\nPod=p.pod", "Volume=/srv/a:/b:Z\nPod=p.pod"), ("Volume=/srv/%N:/a:Z", "Volume=/srv/%N:/a:Z"),
        ]:
            self.assertEqual(self.found({"a.container": CONTAINER + first, "b.container": CONTAINER + second, "p.pod": ""}), [])

    def test_a_daemon_without_install_may_be_started_from_another_directory(self):
        self.assertEqual(self.found({"a/web.service": DAEMON}), ["GR056"])
        self.assertEqual(self.found({"a/web.service": DAEMON, "b/all.target": "[Unit]\nWants=web.service\n"}), [])

    def test_a_writable_path_in_run_may_be_made_in_many_ways(self):
        web = {"web.service": SERVICE.format("ProtectSystem=strict\nReadWritePaths=/run/web /run/dbus -/run/maybe\n")}
        self.assertEqual(self.found(web), ["TF008"])
        for more in [{"tmpfiles.d/web.conf": "d %t/web\n"}, {"db.service": SERVICE.format("RuntimeDirectory=web\n")},
                     {"web.service.d/a.conf": "[Service]\nExecStartPre=+/bin/mkdir -p /run/web\n"}]:
            self.assertNotIn("TF008", self.found(web | more), more)


class UnitsOfUsers(LintCase):
    def test_no_help_sends_what_may_be_a_user_s_unit_to_a_target_or_an_account_of_the_system(self):
        for command in "%h/bin/tray", "/usr/bin/tray", "/home/a/tray", "/usr/bin/tray ${HOME}", "/usr/bin/sudo /a":
            for install in "default.target", "network-online.target", "defualt.target", "gone.service":
                self.write({"files/tray.service": f"[Service]\nExecStart={command}\n[Install]\nWantedBy={install}\n"})
                for help_line in (one["help"] for one in self.lint(".")):
                    if install != "network-online.target" and ("multi-user" in help_line or "User=" in help_line):
                        self.assertRegex(help_line, "user's unit|unit of the system", (command, install))

    def test_a_unit_that_is_certainly_the_system_s_still_gets_the_advice(self):
        text = "[Service]\nExecStart=/usr/bin/web\n{}[Install]\nWantedBy=default.target\n"
        self.write({"web.service": text.format("User=web\n")})
        self.assertIn("IN017", [one["code"] for one in self.lint(".")])
        self.write({**SYSTEM, "etc/systemd/system/web.service": text.format("")})
        self.assertIn("IN017", [one["code"] for one in self.lint("--root", ".")])


class Output(LintCase):
    def test_a_note_that_repeats_is_printed_once_and_programs_get_each(self):
        self.write({f"{n}.service": SERVICE.format("Restart=always\nRestrat=no\n") for n in range(6)})
        self.write({".imagegen.yaml": "lint: {severity: {LC010: note}}\n"}, fresh=False)
        text = self.imagegen("lint", ".").stdout
        self.assertEqual((text.count("note[LC010]"), text.count("error[SY001]")), (1, 6))
        self.assertIn("5 more like this, at 1.service:5:1, 2.service:5:1, 3.service:5:1 and elsewhere", text)
        self.assertIn("6 errors, 6 notes", text)
        self.assertEqual(sum(one["code"] == "LC010" for one in self.lint(".")), 6)
        results = json.loads(self.imagegen("lint", ".", "--format", "sarif").stdout)["runs"][0]["results"]
        self.assertEqual(sum(one["ruleId"] == "LC010" for one in results), 6)

    def test_every_text_with_the_section_of_a_unit_is_read_or_named(self):
        wrong = SERVICE.format("Restart=allways\n")
        unnamed = {"files/override.conf": "[Service]\nRestart=allways\n", "templates/systemd.j2": wrong}
        self.write({"a/job.service##h.box": wrong, "a/db.container##h.box": CONTAINER + "A=1\n", **unnamed,
                    "install.sh": f"cat <<E\n{wrong}E\n", "a.bin": b"\0\n[Unit]\n", "notes.txt": "see [Unit]\n"})
        self.assertEqual(self.codes("."), ["QD001", "SY013", "SY013", "SY013"])
        answer = json.loads(self.imagegen("lint", ".", "--format", "json").stdout)
        self.assertEqual(([one["path"] for one in answer["leftOut"]], answer["judgedByLine"]), (["install.sh"], list(unnamed)))
        self.assertIn("templates/systemd.j2 (name unknown: add it to installed-as)", self.last_line)
        self.assertEqual(self.codes(*unnamed), ["SY013", "SY013"])
        self.write({".imagegen.yaml": "lint: {installed-as: {templates/systemd.j2: web.service}}\n"}, fresh=False)
        self.assertEqual([one["severity"] for one in self.lint(".") if one["code"] == "SY013"].count("error"), 2)
