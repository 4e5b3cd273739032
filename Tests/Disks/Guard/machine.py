"""A machine whose disks are sparse files, and the guard as $IMAGEGEN writes it for each way to install."""

import functools
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROGRAM = pathlib.Path(os.environ["IMAGEGEN"]).resolve()
MIB = 1 << 20
SIZE = 8192 * MIB
NONCE, FORMER = "ab" * 16, "cd" * 16
DEBIAN, NIXOS = '{distribution: debian, version: "13"}', '{nixos: "25.11"}'
PARTITIONED, WHOLE, KEEP = "volumes: {files: {size: rest, mount: /srv}}", "format: ext4, mount: /srv", ", keep: true"
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
SHARED = tempfile.TemporaryDirectory(prefix="guard-")
PATH = os.environ["PATH"] + ":/usr/sbin:/sbin"


def shell(line, directory, environment=None, check=True):
    result = subprocess.run(["/bin/bash", "-ec", line], cwd=directory, env=os.environ | {"PATH": PATH} | (environment or {}),
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    assert not check or result.returncode == 0, f"{line}\n{result.stdout}"
    return result


def bay(slot):
    return f'device: "/dev/disk/by-path/pci-0000:00:0{slot}.0"'


def project(target, further=PARTITIONED + KEEP, name="backup", first=None, second=None, others="", more="",
            layout="layout: lvm, volumes: {root: rest}"):
    """Writes a fleet of one node. Its disks are named by their bays."""
    first, second = first or bay(1), second or bay(2)
    path = pathlib.Path(tempfile.mkdtemp(dir=SHARED.name))
    (path / "profiles/rack/nodes").mkdir(parents=True)
    (path / "profiles/rack/fleet.yaml").write_text(f"""fleet: {{schema: 1, name: rack, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
inputs: {{nixpkgs: {{github: NixOS/nixpkgs, ref: nixos-25.11}}}}
{"secrets: {disk: {kind: password}}" * ("secret:" in layout + further)}
networks: {{lan: {{cidr: 192.168.100.0/24, gateway: 192.168.100.1, dns: [192.168.100.1]}}}}
defaults: {{target: {target}, outputs+: [netboot], access: {{authorized-keys: [{KEY}]}}}}
""")
    (path / "profiles/rack/nodes/n1.yaml").write_text(f"""node: n1
mac: "52:54:00:00:01:01"
addresses: {{lan: 192.168.100.11}}
disk: {{{layout}, {first}, size: 8GiB, disks: {{{name}: {{{second}, size: 8GiB, {further}}}{others}}}}}
{more}
""")
    return path


def imagegen(words, path, check=True):
    environment = {"XDG_CACHE_HOME": SHARED.name, "PATH": f"{path}/bin:{PATH}"}
    return shell(f"'{ROOT}/Tests/Support/without-network' '{PROGRAM}' {words}", path, environment, check).stdout


@functools.cache
def boot_parts():
    """Stand-ins for a kernel, and the programs of the boot image."""
    shell("""mkdir -p modules/kernel bin && echo kernel >kernel
        for name in virtio_pci virtio_blk virtio_scsi virtio_net; do
          echo module >modules/kernel/$name.ko && echo kernel/$name.ko: >>modules/modules.dep
        done
        busybox --install -s bin && ln -sf "$(command -v blkid)" "$(command -v wipefs)" bin""", SHARED.name)
    return pathlib.Path(SHARED.name)


@functools.cache
def published(target=DEBIAN, **profile):
    """The guard's programs and the node's facts from its boot image."""
    path, parts = project(target, **profile), boot_parts()
    imagegen(f"publish --all --to root --server 192.168.100.1 --kernel {parts}/kernel --modules {parts}/modules", path)
    shell("for file in root/store/sha256/*/*/*; do bsdtar -xf $file '*sbin/imagegen-*' '*imagegen/node' || :; done", path)
    return path


def armed(**profile):
    """The scripts of Debian's installer. A stand-in takes the place of mmdebstrap."""
    path, parts = project(DEBIAN, **profile), boot_parts()
    shell("""mkdir -p bin var/lib/imagegen-os && touch var/lib/imagegen-os/shared-keys
        printf '#!/bin/sh\\nexec tar -C %s -c var\\n' "$PWD" >bin/mmdebstrap && chmod +x bin/*""", path)
    imagegen("secrets rack", path)
    for command in "publish n1", "boot arm n1 --yes":
        imagegen(f"{command} --to root --server 192.168.100.1 --kernel {parts}/kernel --modules {parts}/modules", path)
    shell("bsdtar -xf root/store/sha256/*/*/install.cpio", path)
    return path


@functools.cache
def disko_script(**profile):
    path = project(NIXOS, **profile)
    imagegen("build --all", path)
    return json.loads(shell(f"""nix-instantiate --store dummy:// --eval --json --expr '
        let hardware = import ./nodes/n1/hardware.nix; in
        (import {ROOT}/Tests/Output/NixEvaluation/disk-guard-scripts.nix {{
          module = ./modules/disk-guard.nix;
          inherit (if builtins.isFunction hardware then hardware {{ lib = {{ }}; modulesPath = ""; }} else hardware) imagegen;
        }}).diskoScript' 2>/dev/null""", path / "out/rack/flake").stdout)


@functools.cache
def partitioned(label):
    shell(f"truncate -s {SIZE} {label} && sgdisk --new=1:2048:+400M --change-name=1:{label} {label}", SHARED.name)
    return f"{SHARED.name}/{label}"


class MachineCase(unittest.TestCase):
    """Each way answers with its verdicts, such as `format keep`, or with its refusal."""

    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="machine-")))
        self.type("""mkdir -p dev/disk/by-path block run dmi tools sys/firmware/efi sys/class/net/eth0
            echo 52:54:00:00:01:01 >sys/class/net/eth0/address
            tool() { printf '#!/bin/sh\\n%s\\n' "$2" >tools/$1 && chmod +x tools/$1; }
            tool imagegen-medium : && tool imagegen-tell :
            tool blockdev 'stat -c %s "$2"' && tool lsblk 'cat "block/${5##*/}/serial"'""")
        self.blank("vda")
        self.blank("vdb")

    def type(self, line, check=True, path=PATH):
        places = {"RUN": "run", "NODE": "node", "BLOCK": "block", "DEVICES": "dev", "CMDLINE": "cmdline", "FIRMWARE": "dmi", "SYS": "sys"}
        environment = {f"IMAGEGEN_{key}": str(self.path / place) for key, place in places.items()}
        return shell(line, self.path, environment | {"IMAGEGEN_DISK_TEST": "-f", "PATH": f"{self.path}/tools:{path}"}, check)

    def in_image(self, line, check=True):
        return self.type(line, check, f"{published()}/sbin:{boot_parts()}/bin")

    def blank(self, name, serial=""):
        slot = f"0000:00:0{' abcd'.index(name[-1])}.0"
        self.type(f"""rm -f dev/{name} && truncate -s {SIZE} dev/{name} && ln -sf ../../{name} dev/disk/by-path/pci-{slot}
            mkdir -p pci/{slot}/{name} && ln -sfn ../pci/{slot}/{name} block/{name}
            echo {SIZE // 512} >block/{name}/size && echo {serial} >block/{name}/serial""")
        self.set_sectors(name, 512, 512)

    def set_sectors(self, name, logical, physical):
        self.type(f"""mkdir -p block/{name}/queue && cd $_
            echo {logical} >logical_block_size && echo {physical} >physical_block_size""")

    def partition(self, name, label="disk-backup-files"):
        self.type(f"cp {partitioned(label)} dev/{name}")

    def used(self, name, role="", owner="rack/n1", label="disk-backup-files"):
        """A disk as an installation leaves it. Without a role, it has the mark of 0.3.0."""
        self.partition(name, label)
        self.type(f"mke2fs -q -F -t ext4 -E offset={MIB},nodiscard dev/{name} 4M")
        self.in_image(f"imagegen-mark {name} {FORMER} {owner} installed '' '{role}'")

    def write(self, name, offset, data):
        with open(self.path / "dev" / name, "r+b") as disk:
            disk.seek(offset)
            disk.write(data)

    def ends(self, name):
        with open(self.path / "dev" / name, "rb") as disk:
            return disk.read(2 * MIB) + os.pread(disk.fileno(), MIB, SIZE - MIB)

    def swap(self, one, other):
        self.type(f"cd dev && mv {one} hand && mv {other} {one} && mv hand {other}")

    def follow(self, refusal):
        """Runs the command that its first advice ends with."""
        advice = next(line for line in refusal.splitlines() if ", run " in line)
        self.in_image(advice.rpartition(", run ")[2].replace("/dev/vd", "dev/vd"))

    def boot(self, words=""):
        """The kernel lists the partitions of a sound table."""
        (self.path / "cmdline").write_text(words + "\n")
        self.type("""rm -rf run/* block/*/vd?1
            for name in $(ls block); do
              [ "$(blkid -p -o value -s PTTYPE dev/$name)" = gpt ] || continue
              (mkdir block/$name/${name}1 && cd $_ && echo 1 >partition && echo 2048 >start && echo 819200 >size)
            done""")

    def network(self, wipe="", facts="", words="", option="--check", **profile):
        self.boot(f"imagegen.nonce={NONCE} imagegen.former={FORMER[:16]} imagegen.wipe={wipe} {words}")
        (self.path / "node").write_text((published(**profile) / "etc/imagegen/node").read_text() + facts)
        return self.in_image(f"""imagegen-disks | imagegen-fit {SIZE} >run/fit || :
            imagegen-claim --repeatable {option} >/dev/null && cut -d ' ' -f 4 run/decided | xargs""", check=False).stdout.strip()

    def medium(self, wipe="", **profile):
        return self.network(wipe, "source medium\nissued 100\n", **profile)

    def guarded_script(self, **profile):
        return disko_script(**profile)

    def disko(self, wipe="", is_dry=True, **profile):
        self.boot()
        (self.path / "run/wipe").write_text(wipe.replace(",", "\n") + "\n")
        (self.path / "disko").write_text(self.guarded_script(**profile))
        before = {disk.name: self.ends(disk.name) for disk in sorted((self.path / "block").iterdir())}
        result = self.type("bash disko", check=False)
        if result.returncode:
            self.assertTrue(all(self.ends(name) == ends for name, ends in before.items()))
            return result.stdout
        for name, ends in before.items() if is_dry else ():
            self.write(name, MIB - 4096, ends[MIB - 4096:MIB])
        return "format keep" if list(self.path.glob("run/keep-*")) else "format format"

    def running(self, **profile):
        """The refusals that `install` hears from a running system, before it starts the boot image."""
        self.boot()
        shutil.copy(published(**profile) / "etc/imagegen/node", self.path / "facts")
        said = self.type(f"""for file in facts {published()}/sbin/*; do words+=("${{file##*/}}" "$(cat $file)"$'\\n'); done
            IMAGEGEN_ROOT=$PWD; export IMAGEGEN_ROOT; ln -sfn /proc proc
            for name in sshd ip; do ln -sf /bin/true tools/$name; done
            sh {ROOT}/Sources/Provisioning/MachineInstallation/Resources/running-machine.sh "${{words[@]}}" """).stdout
        self.assertIn("complete yes", said)
        return "\n".join(line for line in said.splitlines() if line.startswith(("refusal ", "unfit ")))
