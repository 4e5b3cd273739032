"""Nodes that earlier versions set up."""

import json
import subprocess

import etcd
import trees
from lab import NODES, ROOT

# The earlier versions do not know these keys of the example.
WITHOUT_NEW_KEYS = "sed -i -E '/^ *(run-as|also-before):/d; s/ run-as: root,//' profiles/etcd/services/etcd.yaml"


def programs(commit, *products):
    """The directory with the programs of a commit, which are built if they are missing."""
    sources = ROOT / ".build" / commit
    for product in products:
        if not (sources / ".build/release" / product).exists():
            sources.mkdir(exist_ok=True)
            build = f"git -C ../.. archive {commit} | tar -x; swift build --configuration release --product {product}"
            subprocess.run(["sh", "-ec", build], cwd=sources, check=True)
    return sources / ".build/release"


class Former(etcd.EtcdCase):
    """The installer of f6bdaba, run by hand. It knows neither leases nor health."""

    @classmethod
    def form(cls):
        cls.lab.run(WITHOUT_NEW_KEYS)
        installer = programs("f6bdaba", "imagegen-install") / "imagegen-install"
        cls.lab.pin()
        # That installer reads only the manifests of its own version.
        cls.lab.run(f"rm -r out; {programs('79f002d6', 'imagegen')}/imagegen build --all")
        for node in NODES:
            cls.lab.run(f"""root={cls.lab.hosts.root(node)}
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


class Deployed(etcd.EtcdCase):
    """`deploy` of 79f002d6, with the records that it left in out/.deploy. The tests follow each other."""

    commit, version = "79f002d6", "0.1.0"

    @classmethod
    def form(cls):
        cls.lab.run(WITHOUT_NEW_KEYS)
        cls.former = f"IMAGEGEN={programs(cls.commit, 'imagegen', 'imagegen-install')}/imagegen"
        pins = " ".join(f"--pin {node}={cls.lab.fingerprint(node)}" for node in NODES)
        cls.lab.run(f"export {cls.former}; imagegen secrets etcd; imagegen deploy etcd --yes {pins}")
        cls.lab.release()
        cls.lab.run(f"{cls.former} imagegen deploy etcd --yes")

    def installers(self):
        return {self.lab.on(node, "imagegen-install --version") for node in NODES}

    def test_1_the_plan_knows_the_restarts_and_leaves_the_installer(self):
        self.lab.release()
        plan = json.loads(self.lab.run("imagegen deploy etcd --format json"))["plans"][0]
        self.assertEqual([(node["restartsKnown"], "etcd.service" in node["restarts"]) for node in plan["nodes"]], [(True, True)] * 3)
        self.assertIn("etcd", self.lab.run("imagegen logs -n 3"))
        self.assertEqual(self.lab.run("imagegen run node01 -c 'cat /etc/imagegen/secrets/*peers.key >&2'").strip(), "[secret]")
        self.assertEqual(self.installers(), {f"imagegen-install {self.version}"})

    def test_2_its_last_rollout_is_taken_back(self):
        self.assertEqual(self.lab.run("imagegen deploy etcd --rollback --out other").count("0.2.0 -> 0.1.0"), 3)
        self.lab.deploy("--rollback")
        self.assertEqual(self.lab.versions(), ["0.1.0"] * 3)
        self.assertNotIn(f"imagegen-install {self.version}", self.installers())

    def test_3_they_are_updated_and_taken_back(self):
        before, version = self.starts(), self.lab.release()
        self.lab.deploy()
        self.assertEqual(self.lab.versions(), [version] * 3)
        self.assert_all_restarted(before)
        self.lab.deploy("--rollback")
        self.assertEqual(self.lab.versions(), ["0.1.0"] * 3)


class DeployedWithHistory(Deployed):
    """The same with aad38e4a, whose nodes have a history and keep their secrets."""

    commit, version = "aad38e4a", "0.2.0"


class Trees(trees.SiteCase):
    """0bc554ba left what was written into a tree in the release of that time."""

    def test_written_files_return_and_the_node_goes_back(self):
        lab, today = self.lab, self.lab.environment["IMAGEGEN"]
        lab.run("rm -r out")
        lab.environment["IMAGEGEN"] = str(programs("0bc554ba", "imagegen", "imagegen-install") / "imagegen")
        first = self.release()
        self.there("echo lost >lib/lost; echo older >lib/ledger")
        self.release()
        self.there("test ! -e lib/lost; echo newer >lib/ledger")
        lab.environment["IMAGEGEN"] = today
        self.release(trees.WRITES)
        self.there("echo photo >uploads/photo")
        for step in (lambda: None, lambda: self.go_back(first), self.release):
            step()
            self.assertEqual(self.there("cat lib/{lost,ledger,ledger.before-imagegen} uploads/photo"), ["lost", "newer", "older", "photo"])
