"""A rule says that something is missing only if nothing that was left unread may have it."""
from linter import CONTAINER, SERVICE, SYSTEM, LintCase

DAEMON = "[Service]\nExecStart=/usr/bin/web\nRestart=always\n"
LEVEL = SERVICE.format("ExecStartPre=/usr/bin/web ${LEVEL}\n")
SETS_LEVEL = "[Service]\nEnvironment=LEVEL=2\n"
LAN = "[Match]\nName=eth0\n[Network]\n"
VLAN = "[NetDev]\nName=office\nKind=vlan\n[VLAN]\nId=7\n"


class Projects(LintCase):
    def check(self, code, files, answers, others=()):
        """The finding goes with each of `answers`, and stays with each of `others`, also if a hook names the files."""
        for more, expected in [(one, []) for one in answers] + [(one, [code]) for one in [{}, *others]]:
            with self.subTest(code=code, more=more):
                self.assertEqual(self.found({".git/HEAD": "", **files, **more}), expected)
                self.assertEqual(self.codes(*files), expected)

    def test_a_word_that_the_project_replaces_is_a_placeholder(self):
        self.check("EX004", {"units/web.service": SERVICE.format("ExecStartPre=BINDIR/web\n")}, [
            {"Makefile": "all:\n\t$(SED) -e 's,BINDIR,$(bindir),g' $< >$@\n"},
            {"debian/rules": "sed -i s#BINDIR#/usr/bin# units/*\n"},
            {"setup.py": 'text.replace("BINDIR", target)\n'},
        ], [{"Makefile": "# sed s,BINDIR,x,\nsed s,SBINDIR,x,;s,BIN,x,;s,web,x,\n"}, {"README.md": "sed s,BINDIR,x,\n"}])
        self.check("SY015", {"web.service": SERVICE.format("WorkingDirectory=$TOP/web\n")}, [
            {"Makefile": "all:\n\tsed 's|\\$$TOP|/srv|' web.service\n"}, {"install.sh": "envsubst <web.service\n"},
        ], [{"install.sh": "envsubst <other.conf\n"}])

    def test_a_placeholder_may_look_like_a_specifier(self):
        self.check("TP001", {"web.service": SERVICE.format("ExecStop=/a %INDEX%\n")}, [{"up.sh": "sed 's|%INDEX%|1|'\n"}])

    def test_a_playbook_may_install_a_file_as_a_drop_in(self):
        task = "- template:\n    src: {}\n    dest: /etc/systemd/system/web.service.d/limits.conf\n"
        self.check("EX008", {"templates/web.service.j2": "[Service]\nLimitNOFILE=8192\n"},
                   [{"tasks/main.yml": task.format("web.service.j2")}], [{"tasks/main.yml": task.format("other.j2")}])

    def test_a_loop_may_bring_the_command(self):
        unit = "[Service]\nType=oneshot\n{%% %s %%}\nExecStart=/a\n{%% end%s %%}\n"
        self.check("EX008", {"a.service.j2": unit % ("if jobs", "if")}, [{"a.service.j2": unit % ("for job in jobs", "for")}])

    def test_a_placeholder_excuses_only_its_own_value(self):
        unit = SERVICE.format("ExecStartPre=BINDIR/web > /log\nRestrat=BINDIR\nType=fork\n")
        self.assertEqual(self.found({"web.service": unit, "Makefile": "sed s,BINDIR,x,"}), ["EX005", "SY001", "SY013"])

    def test_a_word_in_braces_is_a_placeholder_in_a_list(self):
        self.assertEqual(self.found({"web.service": SERVICE.format("ReadWritePaths=/a -{home} /b\n")}), [])

    def test_a_loose_drop_in_may_have_what_a_unit_lacks(self):
        self.check("EN002", {"web/web.service": LEVEL}, [
            {"web/override.conf": SETS_LEVEL}, {"web/web.service.d/level.conf#site": SETS_LEVEL},
            {"site/web.service.d/level.conf": SETS_LEVEL},
            {"install.sh": f"cat >/etc/systemd/system/web.service.d/a.conf <<END\n{SETS_LEVEL}END\n"},
            {"files/level.conf": SETS_LEVEL, "Makefile": "cp files/level.conf $(units)/web.service.d/\n"},
        ], [
            {"web/override.conf": "[Service]\nEnvironment=OTHER=2\nExecStartPre=\n"}, {"db/override.conf": SETS_LEVEL},
            {"web/db.conf": SETS_LEVEL, "web/db.service": SERVICE.format("")},
        ])
        self.check("EX008", {"web.service": "[Service]\nUser=web\n"}, [{"override.conf": "[Service]\nExecStart=/a\n"}])

    def test_a_script_may_start_a_unit_and_cannot_enable_it(self):
        self.check("GR056", {"web.service": DAEMON}, [
            {"bin/up": "systemctl start web\n"}, {"60-web.rules": 'ENV{SYSTEMD_WANTS}+="web.service"\n'},
        ], [{"bin/up": "systemctl enable web\nsystemctl start web\n"}, {"bin/up": "systemctl start web-cache\n"}])

    def test_a_script_may_write_a_file_beside_units(self):
        self.check("QD004", {"web.container": CONTAINER + "Network=front.network\n"}, [{"up.sh": "cat >$to/front.network\n"}])
        self.check("NW016", {"lan.network": LAN + "VLAN=office\nBridge=br0\n", "office.netdev": VLAN},
                   [{"up.sh": "cat <<END\n[NetDev]\nName=br0\nEND\n"}])

    def test_a_vlan_needs_an_interface(self):
        self.check("NW013", {"lan.network": LAN, "office.netdev": VLAN}, [{"lan.network": LAN + "VLAN=office\n"}])

    def test_the_unit_of_a_drop_in_may_have_what_that_lacks(self):
        for code, lines in [("GR025", "[Unit]\nWants=network-online.target\n"), ("LC012", "KillMode=none\n")]:
            text = "[Service]\nExecStart=\nExecStart=/usr/bin/web\n" + lines
            self.assertEqual(self.found({"web.service": text}), [code])
            self.assertEqual(self.found({"web.service.d/a.conf": text}), [])

    def test_a_variant_of_a_drop_in_is_checked_on_its_own_lines(self):
        self.assertEqual(self.found({"web.service": SERVICE.format(""), "web.service.d/a.conf#site": SETS_LEVEL}), [])
        self.assertIn("checked only the lines of web.service.d/a.conf#site", self.last_line)

    def test_a_word_of_compose_gets_the_key_of_the_quadlet(self):
        self.write({"web.container": CONTAINER + "Name=web\nPorts=80:80\n"})
        self.assertEqual([one["fix"]["edits"][0]["text"] for one in self.lint(".")], ["ContainerName", "PublishPort"])


class Roots(LintCase):
    def in_root(self, lines, files):
        unit = SERVICE.format(lines + "\n").replace("=/usr/bin/web", "=-/usr/bin/web")
        self.write({**SYSTEM, "etc/systemd/system/web.service": unit, **files})
        for program in self.top.glob("nix/store/*/bin/*"):
            program.chmod(0o755)
        return self.codes("--root", ".")

    def test_a_root_does_not_show_all_of_the_running_system(self):
        for code, lines, files in [
            ("EX001", "ExecStartPre=/opt/web", {"etc/fstab": "/dev/vdb /opt ext4 defaults\n"}),
            ("SE007", "User=web", {"etc/nsswitch.conf": "passwd: files ldap\n"}),
            ("EN001", "EnvironmentFile=/etc/web", {"etc/tmpfiles.d/web.conf": "f /etc/web\n"}),
            ("EN002", "ExecStop=-/a ${LEVEL}", {"etc/systemd/system.conf": "[Manager]\nDefaultEnvironment=LEVEL=2\n"}),
        ]:
            self.assertEqual((self.in_root(lines, {}), self.in_root(lines, files)), ([code], []))

    def test_nixos_has_its_own_programs_and_masks(self):
        nixos = {
            "etc/NIXOS": "", "nix/store/a/bin/systemctl": "", "nix/store/b/systemd": "-> /nix/store/a",
            "nix/var/nix/profiles/system": "-> /nix/store/b", "nix/store/c/off.service": "-> /dev/null",
            "etc/systemd/system/off.service": "-> /nix/store/c/off.service",
        }
        self.assertEqual(self.in_root("ExecStartPre=systemctl", nixos), [])
        self.assertEqual(self.in_root("ExecStartPre=sh", nixos), ["EX001"])
