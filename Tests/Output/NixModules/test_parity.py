"""What a profile does on Debian, it does on NixOS, or `check` says why not."""

import json
import re

from flakes import HAS_NIXOS, HERE, FleetCase

ADMIN = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHQgUUD9AZ03wL3hrcDnMB5cdav7y3H0QI6i0cmdbxO9 ada@example"


class Services(FleetCase):
    def add(self, service, lines):
        self.edit(f"services/{service}.yaml", f"service: {service}\n", f"service: {service}\n{lines}\n")

    def test_the_user_of_a_module_owns_its_secret_and_has_to_exist(self):
        self.add("queue", "user: mail\ncredentials: {admin: {secret: admin, path: /var/lib/keys/admin}}")
        account = '{ users.users.mail = { isSystemUser = true; group = "nogroup"; }; }'
        rules, has_group = self.ask(f"system [ web {account} ]", "systemd.tmpfiles.rules", "users.groups ? mail")
        self.assertIn("z /var/lib/keys/admin 0600 mail mail -", rules)
        self.assertTrue(has_group)
        failed = self.nix("eval", "builtins.filter (one: !one.assertion) (system [ root web-services ]).assertions")
        self.assertIn("the system has no user mail", failed.stdout)

    def test_a_secret_that_a_module_could_not_find_is_refused(self):
        self.add("queue", "credentials: {admin: {secret: admin}}")
        self.assertRegex(self.imagegen("check", 1), r"(?s)PR123.*set its `path`")
        self.edit("services/queue.yaml", "secret: admin", "secret: admin, path: /var/lib/keys/admin")
        self.imagegen("check")

    def test_check_names_what_does_less(self):
        self.assertNotIn("does less", self.imagegen("check"))
        self.add("queue", "start: {timeout: 10min}")
        self.edit("nodes/web.yaml", "services:", "first-boot: {enable: false}\nservices:")
        self.assertCountEqual(re.findall(r"(\w+)\[PR100\]: (\S+) .*does less", self.imagegen("check")),
                              [("note", "start.timeout"), ("warning", "health.live")])

    def test_raw_directives_describe_a_template_and_start_its_instances(self):
        self.add("shell", "instances: [eu]\nunit: {Unit: {Description: Mine}, "
                          "Install: {WantedBy: other.service graphical.target, RequiredBy: store.service}}")
        description, *lists = self.ask("system [ web ]", 'systemd.services."shell@".description', "systemd.services.other.wants",
                                       "systemd.targets.graphical.wants", "systemd.services.store.requires")
        self.assertEqual([description, *("shell@eu.service" in units for units in lists)], ["Mine", True, True, True])


class Machines(FleetCase):
    def test_the_runbook_installs_a_fleet_without_a_cluster(self):
        self.imagegen("build parts")
        self.assertRegex((self.out / "RUNBOOK.md").read_text(), r"(?s)\nimagegen boot arm .*\nimagegen install ")

    def test_an_admin_can_unlock_the_disk_and_reach_the_installer(self):
        self.edit("nodes/lvm.yaml", "disk:\n", f"access: {{admins: {{ada: [{ADMIN}]}}}}\ndisk:\n  unlock: {{ways: [ssh]}}\n")
        keys, roots = self.ask("system [ lvm ]", "boot.initrd.network.ssh.authorizedKeys",
                               "users.users.root.openssh.authorizedKeys.keys")
        # Root's are the default of NixOS's own option.
        self.assertCountEqual(keys, [ADMIN, *(roots if HAS_NIXOS else [])])
        self.assertIn(ADMIN, json.loads((self.out / "flake/fleet.json").read_text())["authorizedKeys"])

    def test_the_disks_alone_bring_the_host_id_of_their_pools(self):
        whole = self.ask("system [ zfs ]", "networking.hostId")
        self.assertEqual(self.ask("system [ zfs-disks ]", "networking.hostId"), whole)
        self.assertEqual(sum(file.read_text().count("hostId") for file in self.out.glob("flake/nodes/zfs/*.nix")), 1)

    def test_the_help_for_a_root_in_memory_keeps_the_records(self):
        self.edit("nodes/web.yaml", "{root: rest}",
                  "{nix: 40GiB, persist: rest}\n  tmpfs: {/: 2GiB}\nsecrets-directory: /persist/secrets")
        self.edit("services/store.yaml", "user:", "writes: [/srv/store, /run/store, /persist/store]\nuser:")
        said = self.imagegen("check", 1)
        self.assertEqual(re.findall(r"loses its data in (\S+)", said), ["/srv/store"])
        command, lines = re.search(r"(?s)NX036.*?run `(.*?)` there.*?: `(.*?)`", said).groups()
        (self.work / "profiles/parts/nix/kept.nix").write_text(f"{{ {lines} }}\n")
        self.edit("nodes/web.yaml", "nix: [", "nix: [nix/kept.nix, ")
        self.edit("services/store.yaml", "user:", re.search("`(may-lose: .*?)` in store", said)[1] + "\nuser:")
        self.assertNotIn("NX036", self.imagegen("check"))
        self.call("sh", "-ec", "mkdir -p etc var/lib/nixos; touch etc/machine-id var/lib/nixos/uid-map; "
                  + command.replace(" /", " ./"))
        sources = self.ask("system [ web ]", 'fileSystems."/var/lib/nixos".device + "/uid-map"',
                           'fileSystems."/var/lib/imagegen".device', "environment.etc.machine-id.source")
        self.call("ls", *(f".{path}" for path in sources))


class Firewall(FleetCase):
    def test_a_forwarded_port_is_open_to_those_whom_the_profile_or_a_module_names(self):
        self.edit("services/queue.yaml", "existing", "ports: {a: {tcp: 81, from: [peers]}, b: {tcp: 82}, c: {tcp: 83}, "
                                                     "d: {tcp: 84}}\nexisting")
        [chains] = self.ask("system [ web { networking.firewall.allowedTCPPorts = [ 83 ]; } ]",
                            "networking.nftables.tables.imagegen.content")
        (self.work / "rules").write_text(f"table inet imagegen {{\n{chains}}}\n")
        said = self.call("unshare", "-rn", "python3", "-I", HERE / "forwarding.py", "rules").stdout
        # Port 84 is not forwarded, so it is left to NixOS's own table, which is not loaded here.
        self.assertEqual(json.loads(said), {"10.20.0.12": [81, 83, 84], "10.30.0.1": [83, 84]})
