"""Nodes that the installer of f6bdaba set up by hand. It knows neither leases nor health."""

import subprocess

import etcd
from lab import NODES, ROOT

SOURCES = ROOT / ".build/f6bdaba"


class Former(etcd.EtcdCase):
    @classmethod
    def form(cls):
        installer = SOURCES / ".build/release/imagegen-install"
        if not installer.exists():
            SOURCES.mkdir(exist_ok=True)
            build = "git -C ../.. archive f6bdaba | tar -x; swift build --configuration release --product imagegen-install"
            subprocess.run(["sh", "-ec", build], cwd=SOURCES, check=True)
        cls.lab.pin()
        for node in NODES:
            cls.lab.run(f"""root=/proc/$(cat $LAB/{node}.pid)/root
                cp -a out/etcd/{node}/{{bundle,extra-files}} $root/root; cp "{installer}" $root/usr/local/bin
                install -D -m 644 -t $root/etc/imagegen/keys.d secrets/etcd/keys/release.pub""")
            cls.lab.on(node, "imagegen-install install /root/bundle/*.tar --secrets /root/extra-files --no-start"
                             " --skip ND035 --skip ND040 || [ $? = 50 ]")
            cls.lab.power_cycle(node)
        cls.lab.run("until imagegen run node03 write; do sleep 1; done")

    def test_they_are_updated_and_taken_back(self):
        self.assertNotIn("services", self.lab.state("node01"))
        version = self.lab.release()
        self.lab.deploy()
        self.assertEqual(self.lab.versions(), [version] * 3)
        self.lab.deploy("--rollback")
        self.assertEqual(self.lab.versions(), ["0.1.0"] * 3)
