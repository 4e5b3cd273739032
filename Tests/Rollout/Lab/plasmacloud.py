"""The services of the example fleet plasmacloud, with their stand-ins, on Debian hosts and on the stand-ins for NixOS."""

import nixos
import nixos_hosts
import runbook
from hosts import EQUIPPED, INPUTS
from lab import NODES, LabCase

OWN_NODES = {f"node0{number}": f"192.168.100.1{number}" for number in (1, 2, 3)}


class AsItIs(LabCase):
    """The fleet with its own addresses and all nine services, from where Tests/VM/machines-runbook leaves it."""

    example, packages = "profiles/plasmacloud", EQUIPPED
    nodes, network = OWN_NODES, "192.168.100.0/24"

    def assert_a_guest_outlives_its_controller(self):
        """The stand-in starts no guests, so the test puts a process into its control group."""
        self.lab.on("node01", """set -e; setsid sleep 777 <&- &>/dev/null & guest=$!
            echo $guest >/sys/fs/cgroup$(systemctl show --value -p ControlGroup plasmavmc)/cgroup.procs
            systemctl restart plasmavmc; grep -q plasmavmc.service /proc/$guest/cgroup; grep -q '^State:.S' /proc/$guest/status; kill $guest""")

    def test_the_runbook_verifies_updates_and_rolls_back(self):
        lab = self.lab
        page = lab.project / "out/plasmacloud/RUNBOOK.md"
        # The lab cannot reach the servers that a missing lock would be written from.
        lab.edit("fleet.yaml", r"inputs:\n(  .*\n)+", INPUTS)
        lab.run("imagegen secrets plasmacloud && imagegen build plasmacloud")
        runbook.replace_key(page, lab.profiles / "fleet.yaml", lab.directory / "operator.pub")
        nixos.install(lab)
        lab.wait_until_well()
        self.assertEqual(lab.run(runbook.commands(page, "Verify")).count("3 of 3 voters ready"), 2)
        first = nixos_hosts.systems(lab)
        self.assert_a_guest_outlives_its_controller()

        lab.edit("fleet.yaml", "formed: false", "formed: true")
        lab.edit("fleet.yaml", "sequence: 1", "sequence: 2")
        lab.edit("services/flashdns.yaml", "restart-delay: 10s", "restart-delay: 11s")
        lab.run(runbook.commands(page, "Update"))
        for node in lab.nodes:
            self.assertEqual(lab.on(node, "systemctl show --value -p RestartUSec flashdns"), "11s")
        lab.run(runbook.commands(page, "Verify"))

        lab.run(runbook.commands(page, "Rollback"))
        self.assertEqual(nixos_hosts.systems(lab), first)


class Runbook(LabCase):
    example, packages = "profiles/plasmacloud", EQUIPPED

    def test_every_command_of_the_runbook_works_and_a_member_leaves(self):
        lab = self.lab
        lab.edit("fleet.yaml", "target: .*", f'target: {{distribution: debian, version: "{self.debian}"}}\n  firewall: false')
        lab.edit("fleet.yaml", "lan: .*", "lan: {cidr: 10.77.0.0/24, names: hosts-file}")
        lab.edit("fleet.yaml", "packages: .*", "packages: [curl]")
        lab.edit("fleet.yaml", r"ssh-ed25519 \S+ operator@example", (lab.directory / "operator.pub").read_text().strip())
        lab.edit("roles/control-plane.yaml", r"services\+: .*", "services+: [chainfire, flaredb, iam, flashdns]")
        for node, address in NODES.items():
            (lab.profiles / f"nodes/{node}.yaml").write_text(
                f"node: {node}\nroles: [control-plane]\nmode: bootstrap\n"
                f"addresses: {{lan: {address}}}\naccess: {{ssh: {address}}}\n")
        lab.pin()
        lab.play_runbook()
        lab.wait_until_well()
        self.assertEqual(lab.on("node01", "stat -c %a /var/lib/first-boot-automation/iam-admin.json"), "600")
        written = lab.run("imagegen run node01 chainfire.write").strip()
        read = "curl -fsS --cacert /run/credentials/chainfire.service/tls.ca https://node02.plasma.local:2379/api/v1/kv/drill"
        self.assertEqual(lab.on("node02", read), written)

        lab.run("imagegen remove node03 --yes")
        for service in ("chainfire", "flaredb"):
            members = lab.run(f"imagegen run node01 {service}.members", 1)
            self.assertEqual([f'"{node}"' in members for node in NODES], [True, True, False])
            lab.on("node03", f"test ! -e /var/lib/private/{service} -a ! -e /var/lib/first-boot-automation/.{service}-initialized")
