"""How long a node waits for what lies above LUKS, by systemd's own generators."""

import re
import tempfile
from pathlib import Path

from flakes import FleetCase

SYSTEMD_INITRD = "{ boot.initrd.systemd.enable = true; }"
# Generators ignore devices and swap where they see signs of a container, so the test's directory is their root.
MACHINE = """mkdir -p usr proc sys; touch proc/swaps; ln -sfn usr/lib lib; ln -sfn usr/lib64 lib64
    mount --rbind /usr usr; exec unshare --root=. "$0" "$1" "$1" "$1"
"""


class LatePassphrase(FleetCase):
    def generate(self, generator: str, **variables: str) -> Path:
        units = Path(tempfile.mkdtemp(dir=self.work))
        self.call("unshare", "--map-root-user", "--mount", "sh", "-ec", MACHINE,
                  f"/lib/systemd/system-generators/systemd-{generator}-generator", f"/{units.name}", **variables)
        return units

    def limits(self, node: str, module: str = "") -> dict[str, dict[str, str]]:
        """The devices that do not have systemd's 90 seconds, with their limits: in the initrd, for resuming, and later."""
        mounts, swaps, arguments = self.ask(
            f"system [ {node} {SYSTEMD_INITRD} {module} ]",
            "lib.mapAttrsToList (path: one: [ one.device path one.fsType one.options ]) fileSystems",
            'map (one: [ one.device "none" "swap" one.options ]) swapDevices',
            'toString boot.kernelParams + " resume=" + boot.resumeDevice')
        fstab = self.work / "fstab"
        fstab.write_text("".join(f"{device} {path} {kind} {','.join(options + ['x-initrd.mount'] * (path == '/'))}\n"
                                 for device, path, kind, options in mounts + swaps))
        stages = {
            "initrd": self.generate("fstab", SYSTEMD_IN_INITRD="1", SYSTEMD_PROC_CMDLINE="", SYSTEMD_FSTAB="/none",
                                    SYSTEMD_SYSROOT_FSTAB="/fstab"),
            "resume": self.generate("hibernate-resume", SYSTEMD_IN_INITRD="1",
                                    SYSTEMD_PROC_CMDLINE=arguments.removesuffix(" resume=")),
            "system": self.generate("fstab", SYSTEMD_PROC_CMDLINE="", SYSTEMD_FSTAB="/fstab"),
        }
        return {stage: {file.parent.name.removesuffix(".device.d"): limit for file in units.glob("*.device.d/*")
                        for limit in re.findall("JobRunningTimeoutSec=(.*)", file.read_text())}
                for stage, units in stages.items()}

    def test_volumes_swap_and_resuming_have_no_limit(self) -> None:
        limits = self.limits("lvm")
        self.assertEqual(limits["initrd"].get("dev-pool-root"), "infinity")
        self.assertEqual(limits["resume"], {"dev-pool-swap": "infinity"})
        self.assertEqual(limits["system"], {f"dev-pool-{name}": "infinity" for name in ("root", "data", "media", "swap")})

    def test_an_array_has_no_limit_and_a_plain_partition_keeps_it(self) -> None:
        array = {"dev-md-root": "infinity"}
        self.assertEqual(self.limits("raid-disks"), {"initrd": array, "resume": {}, "system": array})

    def test_btrfs_has_no_limit(self) -> None:
        self.assertEqual(self.limits("btrfs")["initrd"], {"dev-mapper-crypt": "infinity"})

    def test_a_limit_of_the_user_counts(self) -> None:
        limits = self.limits("lvm", '{ fileSystems."/srv".options = [ "x-systemd.device-timeout=5s" ]; }')
        self.assertEqual(limits["system"]["dev-pool-media"], "5s")

    def test_a_node_without_encryption_keeps_its_limits(self) -> None:
        self.assertEqual(self.limits("web"), {"initrd": {}, "resume": {}, "system": {}})

    def test_the_boot_goes_on_without_a_data_disk_unless_a_module_needs_it(self):
        self.edit("nodes/web.yaml", "  volumes:", """  disks:
    more:
      device: /dev/disk/by-id/ata-more
      size: 9GiB
      luks: {name: vault, secret: disk, format: ext4, mount: /var/lib/vault}
  volumes:""")
        self.edit("services/other.yaml", "service: other", "service: other\nworking-directory: /var/lib/vault/other")
        options = 'fileSystems."/var/lib/vault".options'
        words, crypttab, wanted, required = self.ask(
            f"system [ web {SYSTEMD_INITRD} ]", options, "environment.etc.crypttab.text",
            'systemd.services."imagegen-disk@var-lib-vault".wants', "toString systemd.services.other.unitConfig.RequiresMountsFor")
        (self.work / "fstab").write_text(f"/dev/mapper/vault /var/lib/vault ext4 {','.join(words)}\n")
        (self.work / "crypttab").write_text(crypttab)
        mounts = self.generate("fstab", SYSTEMD_PROC_CMDLINE="", SYSTEMD_FSTAB="/fstab")
        devices = self.generate("cryptsetup", SYSTEMD_PROC_CMDLINE="", SYSTEMD_CRYPTTAB="/crypttab")
        self.assertEqual([str(link.relative_to(units)) for units in (mounts, devices) for link in units.glob("*.target.*/*vault*")],
                         ["local-fs.target.wants/var-lib-vault.automount", "cryptsetup.target.wants/systemd-cryptsetup@vault.service"])
        self.assertIn("=45s", next(mounts.glob("*.device.d/*")).read_text())
        self.assertEqual(wanted, ["var-lib-vault.mount"])
        self.assertIn("/var/lib/vault", required.split())
        self.assertNotIn("nofail", *self.ask('system [ web { fileSystems."/var/lib/vault".neededForBoot = true; } ]', options))

    def unlocking(self, modules: str) -> Path:
        [devices] = self.ask(
            f"system [ {modules} {SYSTEMD_INITRD} ]",
            "lib.mapAttrsToList (name: one: [ name one.device one.crypttabExtraOpts ]) boot.initrd.luks.devices")
        crypttab = self.work / "crypttab"
        crypttab.write_text("".join(f"{name} {device} - {','.join(options)}\n" for name, device, options in devices))
        return self.generate("cryptsetup", SYSTEMD_IN_INITRD="1", SYSTEMD_PROC_CMDLINE="", SYSTEMD_CRYPTTAB="/crypttab")

    def test_a_pool_is_imported_after_its_device_is_unlocked(self) -> None:
        [unit] = self.unlocking("zfs").glob("*.service")
        self.assertRegex(unit.read_text(), "TimeoutSec=(0|infinity)\n")
        [after] = self.ask(f"system [ zfs {SYSTEMD_INITRD} ]", "boot.initrd.systemd.services.zfs-import-pool.after")
        self.assertIn(unit.name, after)

    def test_luks_asks_again_without_limit_unless_the_user_sets_one(self) -> None:
        for module, tries in (("", ["0"]), ('{ boot.initrd.luks.devices.crypt.crypttabExtraOpts = [ "tries=5" ]; }', ["0", "5"])):
            [unit] = self.unlocking(f"btrfs {module}").glob("*.service")
            self.assertEqual(re.findall(r"tries=(\d+)", unit.read_text()), tries)

    def test_luks_above_luks_has_no_limit(self) -> None:
        units = self.unlocking('lvm { boot.initrd.luks.devices.inner.device = "/dev/pool/inner"; }')
        [file] = units.glob("dev-pool-inner.device.d/*")
        self.assertIn("JobRunningTimeoutSec=infinity", file.read_text())
