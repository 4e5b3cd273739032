"""With OVMF and the real bootctl or GRUB, an installed machine asks the network first, and then boots its disk.

The machine boots a small Debian from the network, which installs the boot loader as NixOS would with the flake's settings.
Its firmware lists the UEFI shell after the network, so the disk starts only if the installation has listed it.
"""

import itertools
import pathlib
import re
import shutil
import subprocess

from evaluated_servers import EvaluatedCase
from real_nixos import ROOT
from servers import mirror

HERE = pathlib.Path(__file__).resolve().parent
UNPACKED = ROOT / ".build/boot-loaders"
# What the script of the flake may use, by its Nix package.
PROGRAMS = {"bash": ["bash"], "coreutils": ["realpath", "stat"], "efibootmgr": ["efibootmgr"], "gnused": ["sed"], "util-linux": ["blkid"]}
MODULES = "virtio_pci virtio_blk vfat nls_cp437 nls_ascii nls_utf8 efivarfs raid1"
SETTINGS = """with config.boot.loader; {
    usesGRUB = grub.enable; touchesVariables = efi.canTouchEfiVariables; isRemovable = grub.efiInstallAsRemovable;
    esps = if grub.enable then map (boot: boot.path) grub.mirroredBoots else [ efi.efiSysMountPoint ];
    hook = (if grub.enable then grub else systemd-boot).extraInstallCommands; }"""


def loader_command(settings, esp):
    """Returns the command with which systemd-boot-builder.py or install-grub.pl installs the boot loader."""
    if not settings["usesGRUB"]:
        return f"bootctl --esp-path={esp} {'' if settings['touchesVariables'] else '--no-variables'} install"
    flags = "" if settings["touchesVariables"] else "--no-nvram" + " --removable" * settings["isRemovable"]
    return f"grub-install --recheck --target=x86_64-efi --boot-directory={esp} --efi-directory={esp} {flags}"


class BootOrder(EvaluatedCase):
    def copy_program(self, name, root):
        program = shutil.which(name, path=f"{UNPACKED}/usr/bin:{UNPACKED}/bin:/usr/bin:/usr/sbin")
        libraries = subprocess.run(["ldd", program], env={"LD_LIBRARY_PATH": f"{UNPACKED}/usr/lib/x86_64-linux-gnu"},
                                   capture_output=True, text=True, check=False).stdout
        for library in re.findall(r"(/\S+) \(0x", libraries):
            directory = root / ("lib64" if "ld-linux" in library else "lib")
            shutil.copy(library, directory)
        shutil.copy(program, root / "usr/bin")

    def write_image(self, settings, uses_array):
        """Writes a unified kernel image that installs a blank machine, and only shows the boot order on an installed one."""
        subprocess.run([ROOT / "scripts/lib/unpack", UNPACKED, "efibootmgr", "libefiboot1", "libefivar1", "libpopt0", "systemd-boot"], check=True)
        root = self.path / "root"
        self.type("mkdir -p root/{bin,dev,etc,lib,lib64,proc,run,sys,tmp,usr/bin,usr/lib/systemd/boot,usr/lib/grub} tftp")
        for name in [*itertools.chain(*PROGRAMS.values()), "bootctl", "grub-install", "mdadm", "mkfs.vfat", "sgdisk"]:
            self.copy_program(name, root)
        for path, package in re.findall(r"(/nix/store/\w+-([a-z-]+?)-\d[^/]*/bin)", settings["hook"]):
            (root / path[1:]).mkdir(parents=True, exist_ok=True)
            for name in PROGRAMS[package]:
                (root / path[1:] / name).symlink_to(f"/usr/bin/{name}")
        for path, name in re.findall(r"(/nix/store/\w+-(\S+\.sh))", settings["hook"]):
            shutil.copy(self.flake / "modules" / name, root / path[1:])
        commands = "".join(f"{loader_command(settings, esp)}\n" for esp in settings["esps"])
        (root / "install-loader").write_text(commands + settings["hook"])
        (root / "settings").write_text(f"esps='{' '.join(settings['esps'])}' uses_array={uses_array:d} modules='{MODULES}'\n")
        shutil.copy(HERE / "boot-order-init", root / "init")
        self.type(f"""PATH=$PATH:/usr/sbin kernel=$(ls -v /boot/vmlinuz-*-cloud-amd64 | tail -n 1)
            cp /bin/busybox root/bin; cp /etc/os-release root/etc
            cp -r /usr/lib/systemd/boot/efi root/usr/lib/systemd/boot; cp -r /usr/lib/grub/x86_64-efi root/usr/lib/grub
            rm -rf root/usr/lib/grub/x86_64-efi/monolithic
            modprobe --all --show-depends --set-version "${{kernel#*vmlinuz-}}" {MODULES} | awk '$1 == "insmod" && !seen[$2]++ {{ print $2 }}' >root/modules
            xargs cp --parents -t root <root/modules
            (cd root; find . | cpio --quiet -o -H newc | zstd -q) >initrd
            echo console=ttyS0 quiet no_timer_check panic=-1 >cmdline
            objcopy --add-section .osrel=/etc/os-release --change-section-vma .osrel=0x20000 \\
              --add-section .cmdline=cmdline --change-section-vma .cmdline=0x30000 \\
              --add-section .linux="$kernel" --change-section-vma .linux=0x2000000 \\
              --add-section .initrd=initrd --change-section-vma .initrd=0x3000000 /usr/lib/systemd/boot/efi/linuxx64.efi.stub tftp/image.efi
            cp /usr/share/OVMF/OVMF_VARS_4M.fd variables; cp tftp/image.efi image; truncate -s +1M image; truncate -s 200M first second""")

    def boot(self):
        """Switches the machine on, and returns its console once it is off. Its network has only QEMU's TFTP server."""
        drives = " ".join(f"-drive if=virtio,format=raw,cache=unsafe,file={name}" for name in ("first", "second", "image"))
        self.type(f"""timeout 900 qemu-system-x86_64 -machine q35 -accel ${{VM_ACCEL:-tcg}} -m 1024 -nodefaults -display none -no-reboot \\
            -drive if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.fd -drive if=pflash,format=raw,file=variables \\
            -fw_cfg name=opt/org.tianocore/IPv6PXESupport,string=no -fw_cfg name=opt/org.tianocore/IPv6Support,string=no {drives} \\
            -netdev user,id=net,restrict=on,tftp=tftp,bootfile=image.efi -device virtio-net-pci,netdev=net,romfile= \\
            -device virtio-rng-pci -serial file:console & machine=$!
            while kill -0 $machine 2>/dev/null && ! grep -a -q -s -E 'UEFI Interactive Shell|grub> ' console; do sleep 1; done
            kill $machine 2>/dev/null || true; wait; mv console log""")
        return (self.path / "log").read_text(errors="replace")

    def assert_network_then_disk(self, uses_array=False):
        settings = self.evaluate_nodes(SETTINGS)["web"]
        self.write_image(settings, uses_array)
        console = self.boot()
        self.assertIn("TEST-INSTALLED", console, console)
        (self.path / "tftp/image.efi").unlink()
        console = self.boot()
        attempts = re.findall(r'BdsDxe: (failed to load|starting) Boot\w+ "([^"]*?)(?: \(MAC.*?)?"', console)
        self.assertEqual(attempts[0], ("failed to load", "UEFI PXEv4"), console)
        self.assertRegex(" ".join(attempts[1]), "starting (imagegen|Linux Boot Manager)", console)
        self.assertIn("TEST-BOOTED", console, console)
        return re.findall(r"TEST-ORDER (.*)", console)

    def test_systemd_boot(self):
        self.write_node("web")
        self.assertEqual(self.assert_network_then_disk()[:3], ["UEFI PXEv4", "imagegen", "EFI Internal Shell"])

    def test_systemd_boot_with_a_module_that_lets_it_write_its_own_entry(self):
        self.write_node("web", module="boot.loader.efi.canTouchEfiVariables = true;")
        self.assertCountEqual(self.assert_network_then_disk()[1:3], ["imagegen", "Linux Boot Manager"])

    def test_grub_on_each_disk_of_a_mirror(self):
        self.write_node("web", disk=mirror("web"))
        self.assertEqual(self.assert_network_then_disk()[:4], ["UEFI PXEv4", "imagegen", "imagegen", "EFI Internal Shell"])

    def test_grub_on_an_array(self):
        self.write_node("web", module="""boot.loader = { systemd-boot.enable = lib.mkForce false;
            grub = { enable = true; efiSupport = true; efiInstallAsRemovable = true; device = "nodev"; }; };""")
        self.assertEqual(self.assert_network_then_disk(uses_array=True)[:4], ["UEFI PXEv4", "imagegen", "imagegen", "EFI Internal Shell"])
