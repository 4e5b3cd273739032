"""Ordering cycles through the units of other packages. $UNITS and $SEED choose the random units."""

import json
import os
import random
import re
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "OtherFiles"))

from debian_hosts import NETWORK_MANAGERS, SUITES, USUAL_PACKAGES, DebianHost, fetch
from linter import SYSTEM, LintCase

BODIES = {
    "service": "[Service]\nExecStart=/bin/true\n",
    "socket": "[Socket]\nListenStream=8080\n",
    "path": "[Path]\nPathChanged=/srv/inbox\n",
    "automount": "[Automount]\nWhere=/app\n",
}
TRIGGERED = {
    "socket": {"app.service": BODIES["service"]},
    "path": {"app.service": BODIES["service"]},
    "automount": {"app.mount": "[Mount]\nWhat=nas.example:/app\nWhere=/app\nType=nfs\n"},
}
ONLINE = ("Wants=network-online.target", "After=network-online.target")


def unit(kind, *lines, name="app", target="multi-user.target"):
    """Returns the files of an enabled unit with some lines in [Unit]."""
    text = "\n".join(["[Unit]", *lines, BODIES[kind] + "[Install]", f"WantedBy={target}\n"])
    return TRIGGERED.get(kind, {}) | {f"{name}.{kind}": text}


class CycleCase(LintCase):
    @classmethod
    def setUpClass(cls):
        cls.hosts = {}

    def host(self, release, packages):
        key = (release, frozenset(packages))
        if key not in self.hosts:
            self.hosts[key] = DebianHost(self.enterClassContext(tempfile.TemporaryDirectory()), release, packages)
            self.assertFalse(self.hosts[key].has_cycle({}), f"{packages} have a cycle by themselves")
        return self.hosts[key]

    def cycles(self, files, *arguments):
        self.write(files)
        findings = self.lint(*arguments or ["."])
        return [finding for finding in findings if finding["message"].startswith("ordering cycle") and finding["severity"] != "note"]

    def confirm(self, warning, files):
        """Boots the files with exactly the packages that a warning names, and returns their names."""
        self.assertEqual(warning["severity"], "warning")
        packages, release = re.search(r"this assumes a host with (.*?), as in Debian (\d+)", warning["message"]).groups()
        self.assertTrue(self.host(int(release), packages.split(" and ")).has_cycle(files), warning["message"])
        return packages

    def assert_cycle(self, files, packages):
        [warning] = self.cycles(files)
        self.assertEqual(self.confirm(warning, files), packages)
        return warning

    def assert_no_cycle(self, files, *further_packages):
        self.assertEqual(self.cycles(files), [])
        for release in SUITES:
            for manager in NETWORK_MANAGERS:
                host = self.host(release, [*USUAL_PACKAGES, manager, *further_packages])
                self.assertFalse(host.has_cycle(files), f"Debian {release} with {manager}")


class AgreementWithSystemd(CycleCase):
    def test_a_service_after_cloud_final(self):
        warning = self.assert_cycle(unit("service", "After=cloud-final.service"), "cloud-init")
        self.assertIn("app.service -> multi-user.target -> cloud-final.service -> app.service", warning["message"])
        advice = re.match(r"add (\S+) to app.service", warning["help"])[1]
        self.assert_no_cycle(unit("service", "After=cloud-final.service", advice))
        self.assert_no_cycle(unit("service", "After=cloud-final.service", target="cloud-init.target"))

    def test_a_path_after_docker(self):
        self.assert_cycle(unit("path", "After=docker.service"), "docker.io")
        self.assert_no_cycle(unit("path") | {"app.service": "[Unit]\nAfter=docker.service\n" + BODIES["service"]})
        self.assert_no_cycle(unit("path", "After=docker.service", "DefaultDependencies=no"))

    def test_an_automount_after_the_network(self):
        files = unit("automount", *ONLINE)
        warning = self.assert_cycle(files, "ifupdown")
        self.assertIn("there is a cycle with network-manager too", warning["message"])
        self.assertTrue(self.host(12, ["network-manager"]).has_cycle(files))
        self.assert_no_cycle(unit("automount"))

    def test_a_firewall_with_default_dependencies(self):
        order = ("Wants=network-pre.target", "Before=network-pre.target")
        self.assert_cycle(unit("service", *order), "cloud-init and ifupdown")
        self.assert_no_cycle(unit("service", *order, "DefaultDependencies=no"))

    def test_an_early_unit_after_the_lookup_of_users(self):
        order = ("DefaultDependencies=no", "Wants=network-pre.target", "Before=network-pre.target")
        files = unit("service", *order, "After=nss-user-lookup.target", target="sysinit.target")
        self.assert_cycle(files, "cloud-init and sssd-common and ifupdown")
        self.assert_no_cycle(unit("service", *order, "After=systemd-sysusers.service", target="sysinit.target"), "sssd-common")
        self.assert_no_cycle(unit("service", "After=nss-user-lookup.target"), "sssd-common")

    def test_a_unit_that_only_debian_13_has(self):
        warning = self.assert_cycle(unit("service", "Before=cloud-init-network.service"), "cloud-init")
        self.assertIn("Debian 13", warning["message"])

    def test_a_drop_in_for_the_unit_of_a_package(self):
        drop_in = "[Unit]\n" + "\n".join(ONLINE)
        warning = self.assert_cycle({"docker.socket.d/wait.conf": drop_in}, "docker.io and network-manager")
        self.assertEqual((warning["file"], warning["line"]), ("docker.socket.d/wait.conf", 3))
        self.assert_no_cycle({"docker.service.d/wait.conf": drop_in})

    def test_a_socket_after_an_unknown_service(self):
        files = unit("socket", "After=vpn.service")
        [warning] = self.cycles(files)
        self.assertEqual(warning["severity"], "warning")
        self.assertIn("assumes that vpn.service starts at boot with the default dependencies", warning["message"])
        self.assertTrue(self.host(12, []).has_cycle(files | unit("service", name="vpn")))

    def test_drop_ins_that_order_two_unknown_services_after_each_other(self):
        files = {"proxy.service.d/order.conf": "[Unit]\nAfter=vpn.service\n", "vpn.service.d/order.conf": "[Unit]\nAfter=proxy.service\n"}
        self.assertEqual([cycle["severity"] for cycle in self.cycles(files)], ["warning"])
        self.assertTrue(self.host(12, []).has_cycle(files | unit("service", name="vpn") | unit("service", name="proxy")))

    def test_a_path_on_a_network_file_system(self):
        self.assert_cycle(unit("path") | {"srv.mount": "[Mount]\nWhat=nas.example:/srv\nWhere=/srv\nType=nfs\n"}, "network-manager")

    def test_a_local_mount_after_the_network(self):
        mount = "[Unit]\n" + "\n".join(ONLINE) + "\n[Install]\nWantedBy=multi-user.target\n[Mount]\nWhat=/dev/sdb\nWhere=/srv\n"
        self.assertIn("add _netdev to the options of srv.mount", self.assert_cycle({"srv.mount": mount}, "ifupdown")["help"])
        self.assert_no_cycle({"srv.mount": mount + "Options=_netdev\n"})

    def test_a_socket_may_wait_for_a_service_of_the_early_boot(self):
        self.assert_no_cycle(unit("socket", "After=zfs-mount.service ifup@eth0.service"), "zfsutils-linux")

    def test_packages_that_exclude_each_other_are_not_combined(self):
        for other in ("networking.service", "systemd-networkd.service"):
            self.assert_no_cycle(unit("service", "DefaultDependencies=no", "After=NetworkManager.service", f"Before={other}"))

    def test_random_units(self):
        generator = random.Random(int(os.environ.get("SEED", "1")))
        others = [
            "cloud-config.service", "cloud-final.service", "cloud-init-local.service", "cloud-init.service", "cloud-init.target",
            "containerd.service", "docker.service", "docker.socket", "networking.service", "NetworkManager.service",
            "NetworkManager-wait-online.service", "network-online.target", "network-pre.target", "network.target",
            "multi-user.target", "local-fs.target",
        ]
        warning_count = 0
        for _ in range(int(os.environ.get("UNITS", "30"))):
            first, second = generator.sample(others, 2)
            lines = generator.sample([f"After={first}", f"Before={second}", "DefaultDependencies=no"], generator.randint(1, 3))
            lines.append("Wants=network.target network-pre.target")
            files = unit(generator.choice(["service", *BODIES]), *lines)
            with self.subTest(files=files):
                cycles = self.cycles(files)
                if not cycles:
                    self.assert_no_cycle(files)
                for warning in (cycle for cycle in cycles if cycle["severity"] == "warning"):
                    self.confirm(warning, files)
                    warning_count += 1
        self.assertGreater(warning_count, 3)


class Assumptions(CycleCase):
    late = unit("service", "After=cloud-final.service")

    def test_each_unit_with_the_mistake_gets_its_warning(self):
        cycles = self.cycles(self.late | unit("service", "After=cloud-final.service", name="web"))
        self.assertEqual([cycle["file"] for cycle in cycles], ["app.service", "web.service"])

    def test_a_dependency_of_a_package_is_not_attributed_to_a_line(self):
        self.write(self.late)
        output = self.imagegen("lint", ".").stdout
        self.assertIn("note: app.service has After=cloud-final.service at app.service:2:1\n", output)
        self.assertIn("note: cloud-final.service has After=multi-user.target\n", output)

    def test_a_later_start_is_not_advised_if_it_closes_another_cycle(self):
        [warning] = self.cycles(self.late | unit("service", "After=app.service", name="web"))
        self.assertNotIn("add After=", warning["help"])

    def test_a_comment_accepts_the_cycle(self):
        [warning] = self.cycles(self.late)
        self.write(unit("service", f"# imagegen: ignore[{warning['code']}]", "After=cloud-final.service"))
        self.assertEqual(self.lint("."), [])

    def test_the_projects_own_unit_wins_in_any_directory(self):
        for directory in ("", "other/"):
            self.assertEqual(self.cycles(self.late | {directory + "cloud-final.service": BODIES["service"]}), [])

    def test_an_unknown_service_elsewhere_has_no_dependencies(self):
        self.assertEqual(self.cycles(unit("service", "DefaultDependencies=no", "After=vpn.service", "Before=sysinit.target")), [])

    def test_nothing_is_assumed_for_users_or_a_closed_directory(self):
        for option in ("--user", "--closed"):
            self.assertEqual(self.cycles(unit("path", "After=docker.service"), ".", option), [])

    def test_a_root_has_the_cycle_only_if_the_generator_enables_cloud_init(self):
        [package] = fetch(12, ["cloud-init"])
        units = self.late | {file.name: file.read_text() for file in package.glob("systemd/system/cloud-*")}
        root = SYSTEM | {f"usr/lib/systemd/system/{name}": text for name, text in units.items()}
        self.assertEqual(self.cycles(root, "--root", "."), [])
        root["usr/lib/systemd/system-generators/cloud-init-generator"] = ""
        self.assertEqual([cycle["severity"] for cycle in self.cycles(root, "--root", ".")], ["warning"])
        self.assertEqual(self.cycles(root | {"etc/cloud/cloud-init.disabled": ""}, "--root", "."), [])

    def test_simulate_and_graph_have_a_package_only_on_request(self):
        self.write(self.late)
        self.assertEqual(json.loads(self.imagegen("simulate", ".", "--format", "json").stdout)["cycles"], [])
        self.assertNotIn("multi-user.target", self.imagegen("graph", ".").stdout)
        for package in ("cloud-init", "cloud-init/13,ifupdown/13"):
            boot = json.loads(self.imagegen("simulate", ".", "--with", package, "--format", "json").stdout)
            self.assertCountEqual(boot["cycles"][0]["units"], ["app.service", "cloud-final.service", "multi-user.target"])
            self.assertIn("multi-user.target", self.imagegen("graph", ".", "--with", package).stdout)

    def test_graph_enables_only_what_a_package_enables(self):
        for package, expected in [("ufw", ["multi-user.target"]), ("nftables", [])]:
            self.write({f"{package}.service.d/nice.conf": "[Service]\nNice=1\n"})
            graph = json.loads(self.imagegen("graph", ".", "--with", package, "--stock", "--format", "json").stdout)
            lines = [line for line in graph["dependencies"] if line["to"] == f"{package}.service"]
            self.assertEqual([line["from"] for line in lines if "Wants" in line["kinds"]], expected)

    def test_a_package_is_enabled_in_a_root_that_has_the_file_of_its_target(self):
        self.write(SYSTEM | {"usr/lib/systemd/system/multi-user.target": "[Unit]\nRequires=basic.target\n"})
        options = ("--root", ".", "--with", "ufw", "--format", "json")
        boot = json.loads(self.imagegen("simulate", *options).stdout)
        self.assertIn("ufw.service", [job["unit"] for job in boot["outcomes"][0]["jobs"]])
        graph = json.loads(self.imagegen("graph", "--stock", *options).stdout)
        self.assertIn(("multi-user.target", "ufw.service"), [(line["from"], line["to"]) for line in graph["dependencies"]])

    def test_impossible_packages_are_refused(self):
        self.write(self.late)
        for packages, advice in [("docker", "docker.io"), ("ufw/11", "ufw/13"), ("ifupdown,network-manager", "only one")]:
            result = self.imagegen("simulate", ".", "--with", packages)
            self.assertEqual(result.returncode, 2)
            self.assertIn(advice, result.stderr)
