"""Each node gets the installer of its architecture. Tests/Interop/install-aarch64 sets $QEMU_AARCH64 and runs this.

node02 stands in for an aarch64 machine: its uname says so, and the lab's user namespace runs such programs through QEMU.
"""

import hashlib
import os
import pathlib
import shutil

from lab import NODES, LabCase

# The header of an ELF program for aarch64, and the bits of it that count.
MAGIC = r"\x7fELF\x02\x01\x01" + r"\x00" * 9 + r"\x02\x00\xb7\x00"
MASK = r"\xff" * 7 + r"\x00" * 9 + r"\xfe\xff\xff\xff"


class Mixed(LabCase):
    example, nodes = "Tests/Rollout/Lab/mixed", {node: NODES[node] for node in ("node01", "node02")}

    def become_aarch64(self, node):
        lab = self.lab
        # Formats belong to a user namespace; this machine's stay as they are.
        self.assertNotEqual(lab.on(node, "readlink /proc/self/ns/user"), os.readlink("/proc/self/ns/user"))
        shutil.copy(os.environ["QEMU_AARCH64"], lab.hosts.root(node) + "/opt/qemu")
        lab.on(node, f"""set -e; mkdir /run/formats; mount -t binfmt_misc none /run/formats
            printf %s ':aarch64:M::{MAGIC}:{MASK}:/opt/qemu:F' >/run/formats/register
            mv /usr/bin/uname /opt/uname
            printf '#!/bin/sh\\n/opt/uname "$@" | sed s/x86_64/aarch64/g\\n' >/usr/bin/uname; chmod 755 /usr/bin/uname""")

    def installers(self):
        return [self.lab.on(node, "sha256sum /usr/local/bin/imagegen-install 2>/dev/null | cut -c 1-64") for node in self.nodes]

    def test_each_node_gets_the_installer_of_its_architecture(self):
        lab = self.lab
        lab.pin()
        self.become_aarch64("node02")
        self.assertIn("has the architecture aarch64, not x86_64", lab.deploy(status=1))
        self.assertEqual(self.installers(), ["", ""])

        lab.edit("nodes/node02.yaml", r"\Z", "target: {architecture: aarch64}\n")
        programs = pathlib.Path(os.environ["IMAGEGEN"]).parent
        arm = programs / "imagegen-install-aarch64"
        away = arm.rename(programs / "away")
        try:
            self.assertIn("`scripts/build imagegen-install-aarch64`", lab.deploy(status=3))
            self.assertEqual(self.installers(), ["", ""])
            lab.run("imagegen deploy mixed/node01 --yes")
        finally:
            away.rename(arm)

        lab.deploy()
        digests = [hashlib.sha256(path.read_bytes()).hexdigest() for path in (programs / "imagegen-install", arm)]
        self.assertEqual(self.installers(), digests)
        version = lab.release()
        lab.deploy()
        self.assertEqual(lab.versions(), [version, version])
        lab.run("imagegen rollback mixed --yes --skip ND035")
        self.assertEqual(lab.versions(), ["0.1.0", "0.1.0"])
        self.assertEqual(self.installers(), digests)
        lab.wait_until_well()
