"""Compares the installer's verdict on programs with what the real dynamic loader does. This needs root and gcc."""

import pathlib
import re
import sys
import tempfile
import unittest

from layouts import PARTS, PRELUDE, SAFE, UNSAFE

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Fleet/Stores"))
from checkout import Checkout

LAYOUTS = SAFE | UNSAFE
NODE = r"""
umask 022; mkdir -p $NODE/{etc,home,opt,proc,tmp} $PARTS profiles/shop/{nodes,services}; git init -q; echo /out >.gitignore
for file in $(ldd /bin/true | grep -o '/[^ ]*') /usr/bin/env; do install -D $file $NODE$file; done
install -D /bin/true $NODE/usr/local/bin/imagegen-install
cd $NODE/etc; echo web1 >hostname; printf 'ID=debian\nVERSION_ID=12\n' >os-release; echo /usr/local/lib >ld.so.conf
printf 'root:x:0:0::/:\nguest:x:1000:1000::/:\n' >passwd; printf 'root:x:0:\nstaff:x:50:\n' >group
"""
SERVICE = r"""
umask 022; mkdir -p profiles/shop/payloads/$NAME; cd profiles/shop/payloads/$NAME; %s
digest=$(find -L . -type f -printf '%%P\0' | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c -64)
echo "service: $NAME
program: {app: {payload: payloads/$NAME, executable: bin/app, sha256: $digest}}
command: [{program: app}]" >>$PROFILE
"""


class Loader(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="loader-")))
        cls.user = Checkout(cls.root, "user")
        cls.user.environment |= {"NODE": str(cls.root / "node"), "PARTS": str(cls.root / "parts")}
        cls.profiles = cls.user.path / "profiles/shop"
        cls.user.run(f"{NODE}{PRELUDE}cd $PARTS{PARTS}")
        for name, script in LAYOUTS.items():
            profile = cls.profiles / f"services/{name}.yaml"
            cls.user.run(f"{PRELUDE}NAME={name} HOME=/opt/{name} PROFILE={profile}{SERVICE % script}")
        # The installer does not unpack what it refuses, so this copy has each layout where a release would have it.
        cls.user.run(f"""cp -a $NODE $NODE.copy; release=/var/lib/imagegen/releases/0/files/opt; mkdir -p $NODE.copy$release
            for name in {" ".join(LAYOUTS)}; do cp -a profiles/shop/payloads/$name $NODE.copy$release; ln -s $release/$name $NODE.copy/opt; done""")
        cls.starting = {name for name in LAYOUTS if cls.starts(name, "$NODE.copy")}

    @classmethod
    def starts(cls, name, root):
        values = re.findall("LD_LIBRARY_PATH: ('.*')", (cls.profiles / f"services/{name}.yaml").read_text())
        command = f"/usr/sbin/chroot {root} /usr/bin/env {' '.join('LD_LIBRARY_PATH=' + value for value in values)} /opt/{name}/bin/app"
        result = cls.user.shell(f"""unshare --mount sh -ec 'mount --rbind /proc "$0/proc"; exec "$@"' {root} {command}""")
        assert result.returncode == 0 or result.stderr.startswith(f"/opt/{name}/".encode()), result.stderr
        return result.returncode == 0

    def build(self, names, compression="none"):
        (self.profiles / "fleet.yaml").write_text(
            f"fleet: {{schema: 1, name: shop, imagegen: 0.6.0}}\nrelease: {{from: git, compression: {compression}}}\n"
            "networks: {lan: {names: dns}}\ndefaults: {first-boot: {cluster-health: false}}\n")
        (self.profiles / "nodes/web1.yaml").write_text(
            f"node: web1\nservices: {sorted(names)}\naddresses: {{lan: 10.1.0.11}}\ntarget: {{distribution: debian, version: '12'}}\n")
        self.user.run("""git add -A; git commit -qm change --allow-empty; imagegen secrets shop; imagegen build shop
            install -Dm 644 -t $NODE/etc/imagegen/keys.d secrets/shop/keys/release.pub""")

    def check(self, status):
        return self.user.run("imagegen-install check out/shop/web1/bundle/*.tar --root $NODE", status)

    def test_exactly_the_programs_that_start_safely_are_accepted(self):
        self.assertLessEqual(UNSAFE.keys(), self.starting)
        self.assertGreater(len(self.starting - UNSAFE.keys()), 30)
        self.assertGreater(len(SAFE.keys() - self.starting), 15)
        # With many files on the node, all directories are trees. Without them, only those with links are.
        for names, compression in (set(LAYOUTS), "none"), (LAYOUTS.keys() - {"many-files"}, "zstd"):
            self.build(names, compression=compression)
            said = self.check(21)
            self.assertEqual(set(re.findall(r"refused\[ND0(?:08|09|10)\]: opt/([^/]+)", said)), names - self.starting, said)
            self.assertEqual(set(re.findall(r"refused\[ND011\]: opt/([^/]+)", said)), set(UNSAFE), said)

    def test_the_accepted_programs_start_where_the_installer_puts_them(self):
        names = self.starting - UNSAFE.keys() - {"many-files"}
        self.build(names)
        said = self.user.run("cp -a $NODE $NODE.real; imagegen-install install out/shop/web1/bundle/*.tar --no-start --root $NODE.real")
        self.assertNotIn("warning", said)
        self.assertEqual({name for name in names if self.starts(name, "$NODE.real")}, names)

    def test_an_uncached_library_is_accepted_after_the_offered_command(self):
        self.build({"uncached"})
        command = re.search("run `(.*?)` on the node", self.check(21))[1]
        self.user.run(f"""cp -a $NODE $NODE.cached; /sbin/{command} -r $NODE.cached
            imagegen-install check out/shop/web1/bundle/*.tar --root $NODE.cached""")

    def test_a_library_that_was_added_to_a_shipped_directory_is_found(self):
        profile = self.profiles / "services/added.yaml"
        self.addCleanup(profile.unlink)
        install = "imagegen-install install out/shop/web1/bundle/*.tar --no-start --root $NODE.added"

        def build_release(script):
            self.user.run(f"{PRELUDE}NAME=added HOME=/opt/added PROFILE={profile}; rm -f $PROFILE{SERVICE % script}")
            self.build({"added"})

        build_release("mkdir lib; touch lib/{1..300}; program")
        self.user.run(f"cp -a $NODE $NODE.added; {install}")
        build_release("program -lone $runpath$HOME/lib")
        self.assertIn("libone.so", self.user.run(install, 21))
        self.user.run(f"install $PARTS/libone.so $NODE.added/var/lib/imagegen/releases/*/files/opt/added/lib; {install}")
        self.assertTrue(self.starts("added", "$NODE.added"))

    def test_a_library_that_a_release_drops_is_not_taken_from_the_host_silently(self):
        profile = self.profiles / "services/dropped.yaml"
        self.addCleanup(profile.unlink)
        install = "imagegen-install install out/shop/web1/bundle/*.tar --no-start --root $NODE.dropped"

        def build_release(script):
            self.user.run(f"{PRELUDE}NAME=dropped HOME=/opt/dropped PROFILE={profile}; rm -rf $PROFILE profiles/shop/payloads/dropped{SERVICE % script}")
            self.build({"dropped"})

        for search_path in ("$runpath$lib", "$runpath$HOME/lib"):
            with self.subTest(search_path):
                build_release(f"library lib/libone.so; program -lone {search_path}")
                self.user.run("rm -rf $NODE.dropped; cp -a $NODE $NODE.dropped; install -D $PARTS/libone.so $NODE.dropped/usr/lib/libone.so")
                self.assertNotIn("warning", self.user.run(install))
                build_release(f"program -lone {search_path}")
                self.assertRegex(self.user.run(install), r"warning\[ND009\]: opt/dropped/bin/app: .*the host's /usr/lib/libone.so")
                build_release(f"touch later; program -lone {search_path}")
                self.assertNotIn("ND009", self.user.run(install))
