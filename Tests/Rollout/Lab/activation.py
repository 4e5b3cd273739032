"""What NixOS's activation does to units that no profile names, and updates that need a reboot."""

import json
import re

import nixos
import nixos_hosts
from hosts import EQUIPPED, INPUTS
from lab import NODES, LabCase, eventually
from plans import WITHIN

FIRST, SECOND = "node01", "node02"
NOT_SWITCHED = "it did not switch, and still runs release"
WELL = 'script = "exec sleep infinity";'


def service(name, options=WELL):
    return f'systemd.services.{name} = {{ wantedBy = [ "multi-user.target" ]; {options} }};'


class ModuleCase(LabCase):
    """Two nodes whose services all come from a module of the operator's."""

    example, nodes = "Tests/Rollout/Lab/fleets/bare", {node: NODES[node] for node in (FIRST, SECOND)}
    packages = EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        defaults = {"target": {"nixos": "25.11"}, "nix": "own.nix",
                    "access": {"authorized-keys": [(lab.directory / "operator.pub").read_text().strip()]},
                    "disk": {"layout": "single-ext4", "device": "/dev/vda", "size": "50GiB", "volumes": {"root": "rest"}}}
        (lab.profiles / "fleet.yaml").write_text(f"""fleet: {{schema: 1, name: bare, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.77.0.0/24}}}}
defaults: {json.dumps(defaults)}
{INPUTS}""")
        for node, address in cls.nodes.items():
            (lab.profiles / f"nodes/{node}.yaml").write_text(json.dumps(
                {"node": node, "mac": f"52:54:00:00:00:{node[-2:]}", "addresses": {"lan": address}, "access": {"ssh": address}}))
        cls.write(service("web"))
        nixos.install(lab)

    @classmethod
    def write(cls, *options):
        (cls.lab.profiles / "own.nix").write_text(f'{{ environment.etc.version.text = "{cls.lab.next_version()}"; {" ".join(options)} }}')

    def systems(self):
        return nixos_hosts.systems(self.lab)

    def goes_back(self, reason, options="", result="it rolled back to release"):
        before = self.systems()
        said = self.lab.deploy(options, 1)
        self.assertRegex(said, f"RO020]: {FIRST} failed: .*{reason}.*; {result}")
        self.assertNotIn("step 2 of", said)
        self.assertEqual(self.systems(), before)
        eventually(lambda: self.lab.on(FIRST, "systemctl is-active web", check=False) == "active")
        return said


class Units(ModuleCase):
    def test_a_unit_that_fails_stops_the_rollout_and_shows_its_journal(self):
        self.write(service("web", 'script = "echo cannot bind; exit 1";'))
        self.assertIn(f"{FIRST}: | cannot bind", self.goes_back("web.service has failed"))
        # What is offered next has to build the mended profile.
        self.assertRegex(self.lab.deploy("--resume", 1), r"RO020.*\n.*then run `imagegen deploy bare(?![^`]*--resume)")

    def test_a_unit_that_is_running_between_its_crashes_stops_it_too(self):
        self.write(service("web", 'script = "sleep 3; exit 1"; serviceConfig.Restart = "always";'))
        self.goes_back("web.service keeps restarting")

    def test_a_reload_that_fails_stops_it_too(self):
        self.write(service("web", WELL + 'reloadIfChanged = true; serviceConfig.ExecReload = "/bin/false";'))
        self.goes_back("web.service could not reload")

    def test_a_waived_unit_may_fail_and_then_does_not_stop_later_releases(self):
        broken = service("exporter", 'script = "exit 1"; serviceConfig = { Restart = "always"; RestartSec = 2; };')
        self.write(service("web"), broken)
        self.lab.follow(self.goes_back("exporter.service keeps restarting"), "--allow-failed exporter.service")
        eventually(lambda: "exporter.service" in self.lab.run("imagegen status bare"))
        self.write(service("web"), broken)
        self.assertIn("already failing: exporter.service", self.lab.deploy())

    def test_a_session_without_a_manager_is_a_warning_and_excuses_no_unit(self):
        self.lab.on(FIRST, "useradd --system worker; install -d -o worker /run/user/$(id -u worker)")
        self.addCleanup(self.lab.on, FIRST, "rmdir /run/user/$(id -u worker); userdel worker")
        before = self.systems()
        self.write(service("web"))
        self.assertIn(f"{FIRST}: warning: NixOS could not update the user units of worker", self.lab.deploy())
        self.assertEqual(set(self.systems()) & set(before), set())
        self.write(service("web", 'script = "exit 1";'))
        self.goes_back("web.service has failed")

    def test_a_run_that_was_killed_does_not_excuse_what_it_broke(self):
        before = self.systems()
        self.write(service("web", 'script = "exit 2";'))
        run = self.lab.start("imagegen deploy bare --yes")
        eventually(lambda: self.lab.on(FIRST, "systemctl is-failed web", check=False) == "failed")
        run.kill()
        self.assertIn(f"{FIRST} failed: web.service has failed", self.lab.deploy("--resume", 1))
        self.assertEqual(self.systems(), before)

    def test_a_unit_that_fails_after_its_confirmation_fails_the_rollout(self):
        before = self.systems()
        self.write(service("web", 'script = "until rm /run/end 2>/dev/null; do sleep 0.1; done; exit 1";'))
        run = self.lab.start("imagegen deploy bare --yes").until(f"{FIRST}: all services ready")
        self.lab.on(FIRST, "touch /run/end")
        said = run.end(1)
        self.assertIn(f"{FIRST} has failed since its update: web.service has failed; it does not roll back, and keeps release", said)
        self.lab.follow(said, "--last")
        self.assertEqual(self.systems(), before)

    def test_the_plan_lists_what_the_activation_would_do_and_changes_nothing(self):
        def units(mark):
            return [service(name, f'{WELL} {options} restartTriggers = [ "{mark}" ];') for name, options in {
                "web": "", "proxy": 'reloadIfChanged = true; serviceConfig.ExecReload = "/bin/true";',
                "guest": "restartIfChanged = false;"}.items()]
        self.write(*units("a"), service("old"))
        self.lab.deploy()
        before = self.systems()
        self.write(*units("b"), service("new"))
        self.assertIn("restarts web.service  reloads proxy.service  stops old.service  does not restart guest.service  adds new.service",
                      self.lab.run("imagegen deploy bare --dry-run").replace("\n       ", "  "))
        self.assertEqual(self.systems(), before)


class Hangs(ModuleCase):
    hanging = service("migrate", 'script = "sleep infinity"; serviceConfig.Type = "oneshot";')

    def test_a_node_goes_back_while_its_activation_waits_for_a_unit(self):
        self.write(service("web", WELL + 'after = [ "migrate.service" ];'), self.hanging)
        self.goes_back("the activation has not ended: migrate.service", "--confirm-within 15")
        self.assertEqual(self.lab.on(FIRST, "systemctl list-jobs --no-legend; systemctl --failed --no-legend"), "")

    def test_a_node_goes_back_while_its_activation_script_hangs_and_the_operator_is_gone(self):
        before, version = self.systems(), self.lab.on(FIRST, "cat /etc/version")
        self.write('system.activationScripts.stuck = "touch /run/stuck; sleep infinity";')
        run = self.lab.start("imagegen deploy bare --yes --confirm-within 15")
        eventually(lambda: self.lab.on(FIRST, "ls /run/stuck", check=False))
        run.kill()
        eventually(lambda: self.lab.on(FIRST, "systemctl is-active web", check=False) == "active")
        self.assertEqual((self.systems(), self.lab.on(FIRST, "cat /etc/version")), (before, version))

    def test_a_node_that_a_wrong_mount_takes_off_the_network_reboots_into_the_previous_system(self):
        boots = self.lab.on(FIRST, "cat /var/log/boots").split()
        self.write(service("web"), r'environment.etc.fstab.text = "tmpfs /srv/data tmpfs size=lots 0 0\n";')
        nixos_hosts.put_boot_on(self.lab, FIRST, "part crypto_LUKS")
        said = re.sub(r"\s+", " ", self.goes_back("has rebooted"))
        self.assertRegex(said, f"{FIRST} .*changes the mounts /srv/data .*may need their passphrase")
        self.assertEqual(self.lab.on(FIRST, "cat /var/log/boots").split(), [*boots, self.systems()[0]])


class Reboots(ModuleCase):
    def setUp(self):
        self.lab.on(FIRST, ": >/var/log/boots; : >/var/log/switches")

    def tearDown(self):
        self.assertEqual(self.lab.on(FIRST, "find /etc/systemd -name 'imagegen*'; grep '^next_entry=.' /boot/grub/grubenv || :"), "")

    def inhibit(self, *options):
        self.write(f'system.switch.inhibitors.dbus-implementation = "broker{self.lab.sequence}";', *options or [service("web")])

    def boots(self):
        return self.lab.on(FIRST, "cat /var/log/boots", check=False).split()

    def generations(self):
        return self.lab.on(FIRST, f"readlink {nixos_hosts.PROFILE}-*-link").split()

    def test_an_inhibited_switch_is_refused_and_succeeds_with_a_reboot(self):
        old, generations = self.systems(), self.generations()
        self.inhibit()
        said = self.lab.deploy(status=1)
        self.assertRegex(said, "RO060.* dbus-implementation changes from \\w+ to broker")
        self.assertEqual(self.systems(), old)
        self.assertIn("boots it once", self.lab.follow(said, "--reboot needed"))
        new = self.systems()
        self.assertEqual((set(old) & set(new), self.boots()), (set(), new[:1]))
        self.assertCountEqual(self.generations(), generations + new[:1])
        self.assertEqual(re.findall(r"^(test|boot) (\S+)", self.lab.on(FIRST, "cat /var/log/switches"), re.MULTILINE),
                         [("boot", old[0]), ("boot", new[0])])
        self.lab.follow(self.lab.run("imagegen rollback bare --yes", 1), "--reboot needed")
        self.assertEqual(self.systems(), old)

    def test_a_trial_boots_only_when_its_initrd_has_its_secrets(self):
        secret = 'boot.initrd.secrets."/key" = "/var/lib/initrd-key";'
        self.addCleanup(self.lab.on, FIRST, "rm -f /var/lib/initrd-key")
        generations = self.generations()
        self.inhibit(service("web"), secret)
        self.goes_back("lacks a secret.*/var/lib/initrd-key", "--reboot needed", result=NOT_SWITCHED)
        self.assertEqual((self.boots(), self.generations()), ([], generations))
        maker = """environment.systemPackages = [ (derivation { name = "key"; system = "x86_64-linux"; builder = "/bin/busybox";
            program = builtins.toFile "key" "#!/bin/sh\\necho new >/var/lib/initrd-key"; PATH = "/build"; args = [ "sh" "-ec"
              "/bin/busybox --install -s /build; mkdir -p $out/bin; cd $out/bin; cp $program imagegen-initrd-host-key; chmod +x *" ]; }) ];"""
        self.inhibit(service("web"), secret, maker)
        self.lab.run(f"imagegen deploy bare/{FIRST} --yes --reboot needed")
        self.assertEqual(self.boots(), self.systems()[:1])
        self.inhibit()
        self.lab.deploy("--reboot needed")

    def test_a_node_that_boots_another_generation_fails_the_rollout(self):
        self.lab.on(FIRST, "readlink -f /run/current-system >/boot/stuck")
        self.addCleanup(self.lab.on, FIRST, "rm /boot/stuck")
        self.write(service("web"))
        self.goes_back("has booted another system", "--reboot always", result=NOT_SWITCHED)
        self.lab.deploy()
        said = self.lab.deploy("--reboot always", 1)
        self.assertIn(f"RO061]: {FIRST} has booted", said)
        self.assertNotIn("step 2 of", said)
        self.lab.follow(self.lab.run("imagegen status bare", 1), "deploy")
        self.lab.deploy()

    def test_a_system_with_a_failed_unit_is_left_by_a_second_reboot(self):
        for device, promise in {"raid1 ext4": "needs the console", "part ext4": "boots it once"}.items():
            nixos_hosts.put_boot_on(self.lab, FIRST, device)
            generations = set(self.generations())
            self.write('boot.kernelPackages = "7.0";', service("web", 'script = "exit 1";'))
            self.assertRegex(self.goes_back("web.service has failed", "--reboot needed"), f"{FIRST} {WITHIN}{promise}")
            self.assertEqual(set(self.generations()), generations)
        self.assertEqual(len(self.boots()), 4)

    def test_a_system_that_nobody_reaches_reboots_into_the_previous_one(self):
        self.inhibit(service("wall", WELL + 'conflicts = [ "ssh.service" ];'))
        self.goes_back("was not reached", "--reboot needed --confirm-within 15")

    def test_a_reset_during_the_trial_boots_the_previous_system_and_a_later_run_confirms_one(self):
        old = self.systems()
        self.inhibit()
        for is_reset in (True, False):
            self.lab.start("imagegen deploy bare --yes --reboot needed").until(f"{FIRST}: has booted").kill()
            if is_reset:
                self.lab.power_cycle(FIRST)
                eventually(lambda: len(self.boots()) == 2)
                eventually(lambda: not re.search("unconfirmed|unknown", self.lab.run("imagegen status bare", None)))
                self.assertEqual(self.systems(), old)
        self.lab.deploy("--resume --reboot needed")
        self.assertEqual((set(old) & set(self.systems()), len(self.boots())), (set(), 3))
