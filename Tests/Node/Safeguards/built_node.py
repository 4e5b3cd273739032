"""A fleet that the real imagegen builds, and the root directory of its node db1. This needs root."""

import os
import pathlib
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Fleet/Stores"))
from checkout import Checkout

ROOT = r"""
umask 022; mkdir -p $NODE/{etc,opt,proc,tmp,var/lib,run} profiles/shop/{nodes,services}
install -D "$(command -v imagegen-install)" $NODE/usr/local/bin/imagegen-install
for program in bin/sleep sbin/nft; do install -D /bin/true $NODE/usr/$program; done
cd $NODE/etc; echo db1 >hostname; printf 'ID=debian\nVERSION_ID=13\n' >os-release
echo 'root:x:0:0::/:' >passwd; echo 'root:x:0:' >group
"""
PROGRAM = "program: {main: {path: /usr/bin/sleep}}\n"
BUNDLE = "out/shop/db1/bundle/*.tar"


class BuiltNodeCase(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="safeguards-")))
        self.user = Checkout(directory, "user")
        self.node = directory / "node"
        self.user.environment |= {"NODE": str(self.node), "PATH": self.user.environment["PATH"] + os.pathsep + "/usr/sbin"}
        self.user.run(ROOT)
        self.write("nodes/db1.yaml", "node: db1\naddresses: {lan: 10.77.0.11}\n")

    def write(self, name, text):
        (self.user.path / "profiles/shop" / name).write_text(text)

    def configure(self, sequence, services, *, settings="", defaults="firewall: false", more="networks: {lan: {cidr: 10.77.0.0/24}}"):
        """Writes the profiles of a release, in which every service restarts."""
        for name, text in services.items():
            self.write(f"services/{name}.yaml", f"service: {name}\n{PROGRAM}command: [{{program: main}}, '{sequence}']\n{text}\n")
        self.write("fleet.yaml", f"""fleet: {{schema: 1, name: shop, imagegen: 0.6.0, {settings}}}
release: {{version: {sequence}.0.0, sequence: {sequence}, epoch: 2026-01-01}}
defaults: {{target: {{distribution: debian, version: "13"}}, mode: bootstrap, services: {list(services)}, {defaults}}}
{more}
""")

    def build(self, sequence, services, **settings):
        """Builds a release, and keeps the bundle of db1 as SEQUENCE.tar."""
        self.configure(sequence, services, **settings)
        self.user.run(f"""imagegen secrets shop; imagegen build db1; cp {BUNDLE} {sequence}.tar
            install -Dm 644 -t $NODE/etc/imagegen/keys.d secrets/shop/keys/release.pub""")

    def installer(self, arguments, status=0):
        return self.user.run(f"imagegen-install {arguments} --root $NODE", status)

    def install(self, sequence, options="", status=0):
        secrets = "--secrets out/shop/db1/extra-files" if (self.user.path / "out/shop/db1/extra-files").exists() else ""
        return self.installer(f"install {sequence}.tar --no-start {secrets} {options}", status)
