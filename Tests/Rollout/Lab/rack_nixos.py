"""`install --from` for NixOS, with a stand-in for nixos-anywhere and the systems of nixos_hosts.py."""

import signal

import nixos_hosts
import yaml
from hosts import EQUIPPED, INPUTS
from lab import offered_command
from rack_case import INSTALL, RackCase, addresses
from rack_machine import Machine

NIXOS_ANYWHERE = """set -e
for word; do
  case $option in --phases) phases=$word ;; --extra-files) files=$word ;; /tmp/disk.key) cp "$word" $LAB/disk.key ;; esac
  option=$word
done
case $phases in
  kexec) ssh $word 'echo ID=nixos VARIANT_ID=installer >/etc/os-release; rm /run/imagegen/claimed' ;;
  disko,install) tar -C $files -c . | ssh $word 'set -e; test -e /run/imagegen/claimed; mkdir -p /install/files; tar -C /install/files -x
    for step in partition copy configure; do chroot - - - $step; done' ;;
  reboot) ssh $word '(sleep 1; reboot -f) >/dev/null 2>&1 &' ;;
esac"""


class NixOSMachine(Machine):
    """Its host has the system beforehand, and gets only the extra files from the installer."""

    def lay_out_system(self):
        pass

    def add_stand_ins(self):
        pass


class NixOSRackCase(RackCase):
    packages, machine_type = EQUIPPED, NixOSMachine
    command = f"{INSTALL} --kexec kexec.tar.gz"

    def setUp(self):
        super().setUp()
        defaults = self.settings["defaults"]
        del defaults["packages"], defaults["outputs+"]
        defaults["target"] = {"nixos": "25.11"}
        self.settings |= yaml.safe_load(INPUTS)
        for profile in self.profiles.values():
            profile["disk"]["device"] = f"/dev/disk/by-id/virtio-{profile['disk']['serial']}"

    def prepare(self):
        super().prepare()
        lab = self.lab
        lab.program("nixos-anywhere", NIXOS_ANYWHERE)
        lab.run("imagegen build rack; tar -czf kexec.tar.gz access.log")
        nixos_hosts.install(lab, "out/rack/flake")
        lab.hosts("off", *self.nodes)


class Installation(NixOSRackCase):
    def test_machines_get_nixos_and_one_that_is_claimed_goes_on_without_a_reset(self):
        second = self.machines["n02"]
        self.prepare()
        self.assertIn("--kexec", self.changes_nothing(INSTALL, 1))
        self.assertIn("started installing stays armed", self.reach(second, "partition").signal(signal.SIGTERM).end(1))
        self.assertEqual(self.armed(), ["n02"])
        signals = list(second.signals)
        command = self.reach(second, "partition")
        second.waits_at = None
        command.end()
        self.assertEqual((second.signals, self.those("partition").count("n01")), (signals, 1))
        self.assertTrue(all(self.answers(address, 8000) for address in self.nodes.values()))
        self.assert_tidy()
        self.changes_nothing(self.command, 0)


class KeyFile(NixOSRackCase):
    nodes = addresses(1)

    def test_a_disko_file_gets_its_key_from_an_encrypted_store(self):
        lab, profile = self.lab, self.profiles["n01"]
        del self.settings["defaults"]["disk"]
        self.settings["secrets"]["disk"] = {"kind": "password", "per": "node"}
        profile["disk"] = {"file": "disks.nix", "firmware": "bios", "wipes": {"main": profile["disk"] | {"size": "4GiB"}},
                           "key-files": {"/tmp/disk.key": {"secret": "disk"}}}
        (lab.profiles / "disks.nix").write_text('{ disko.devices.disk.main.content.passwordFile = "/tmp/disk.key"; }')
        self.prepare()
        lab.environment["IMAGEGEN_IDENTITY"] = str(lab.directory / "operator")
        lab.run("imagegen operators add operator $LAB/operator.pub")
        self.assertIn("type its disk's passphrase", self.install())
        self.assertEqual((lab.directory / "disk.key").read_text() + "\n", lab.run("imagegen secrets show disk --node n01"))
        lab.run("test ! -e out/rack/n01/disk-keys/disk")


class Hold(NixOSRackCase):
    nodes = addresses(1)

    def test_an_installation_does_not_decide_about_the_data_and_names_the_commands_that_do(self):
        lab = self.lab
        lab.edit("services/web.yaml", "ports:", "state: {data: 1MiB}\ntasks: {fetch: {when: restore, run-as: root, script: exit 1}}\nports:")
        self.prepare()
        # The real nixos-install gets this directory from restore-hold.nix, which RealNixOS/restoring.py runs.
        lab.program("nixos-anywhere", NIXOS_ANYWHERE.replace("mkdir -p /install/files", "mkdir -p /install/files/nix/var/imagegen-data/hold"))
        said = self.install(status=1)
        self.assertIn("wait for `imagegen deploy rack/n01 --restore`", said)
        lab.run(offered_command(said, "--start-empty") + " --yes")
        lab.on("n01", "test ! -e /nix/var/imagegen-data/hold")
        self.install()
