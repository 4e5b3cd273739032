"""Nodes that earlier versions set up."""

import json
import re
import subprocess
import sys

import containers
import etcd
import homes
import lockout
import oci
import trees
from lab import NODES, ROOT, LabCase

sys.path.append(str(ROOT / "Tests/Compatibility"))
from upgrading import upgrade_profiles

# The earlier versions do not know these keys of the example.
WITHOUT_NEW_KEYS = """sed -i -E '/^ *(run-as|also-before):/d; s/ run-as: root,//' profiles/etcd/services/etcd.yaml
    sed -i -E 's/, imagegen: [0-9.]+//; /^ *firewall:/d' profiles/etcd/fleet.yaml"""
# An earlier program refuses a fleet that names a later version.
WITHOUT_VERSION = "sed -i -E 's/, imagegen: [0-9.]+//' profiles/shop/fleet.yaml"


def follow_upgrade_steps(lab):
    upgrade_profiles(lab.project, lambda line: lab.run(line + " 2>/dev/null", None))


def programs(commit, *products):
    """The directory with the programs of a commit, which are built if they are missing."""
    sources = ROOT / ".build" / commit
    for product in products:
        if not (sources / ".build/release" / product).exists():
            sources.mkdir(exist_ok=True)
            # Without optimisation, the tool compiles three times as fast. Later versions have scripts/compile for that.
            options = "-debug-info-format none" + (" -Xswiftc -Onone" if product == "imagegen" else "")
            build = f"""git -C ../.. archive {commit} | tar -x; unset IMAGEGEN_BUILD
                test -e scripts/compile || exec swift build --configuration release --product {product} {options}
                scripts/compile; ln -sfn unoptimised/release .build/release"""
            # Shell scripts read the directory from standard output.
            subprocess.run(["sh", "-ec", build], cwd=sources, check=True, stdout=sys.stderr)
    return sources / ".build/release"


class Former(etcd.EtcdCase):
    """The installer of f6bdaba, run by hand. It knows neither leases nor health."""

    @classmethod
    def form(cls):
        installer = programs("f6bdaba", "imagegen-install") / "imagegen-install"
        cls.lab.pin()
        cls.lab.run(WITHOUT_NEW_KEYS)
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
        follow_upgrade_steps(cls.lab)

    def test_they_are_updated_and_taken_back(self):
        self.assertNotIn("services", self.lab.state("node01"))
        version = self.lab.release()
        self.lab.deploy()
        self.assertEqual(self.lab.versions(), [version] * 3)
        self.lab.roll_back()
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
        cls.refusal = cls.lab.deploy(status=1)
        cls.installers_after_refusal = cls.installers()
        follow_upgrade_steps(cls.lab)

    @classmethod
    def installers(cls):
        return {cls.lab.on(node, "imagegen-install --version") for node in NODES}

    def test_0_the_unchanged_profiles_are_refused_before_any_switch(self):
        self.assertIn("error[PR143]", self.refusal)
        self.assertEqual(self.installers_after_refusal, {f"imagegen-install {self.version}"})

    def test_1_the_plan_knows_the_restarts_and_leaves_the_installer(self):
        self.lab.release()
        plan = json.loads(self.lab.run("imagegen deploy etcd --format json --dry-run"))["plans"][0]
        self.assertEqual([(node["restartsKnown"], "etcd.service" in node["restarts"]) for node in plan["nodes"]], [(True, True)] * 3)
        self.assertIn("etcd", self.lab.run("imagegen logs -n 3"))
        self.assertEqual(self.lab.run("imagegen run node01 -c 'cat /etc/imagegen/secrets/*peers.key >&2'").strip(), "[secret]")
        self.assertEqual(self.installers(), {f"imagegen-install {self.version}"})

    def test_2_its_last_rollout_is_taken_back(self):
        self.assertEqual(self.lab.run("imagegen rollback etcd --last --out other --dry-run").count("0.2.0 -> 0.1.0"), 3)
        self.lab.roll_back()
        self.assertEqual(self.lab.versions(), ["0.1.0"] * 3)
        self.assertNotIn(f"imagegen-install {self.version}", self.installers())

    def test_3_they_are_updated_and_taken_back(self):
        before, version = self.starts(), self.lab.release()
        self.lab.deploy()
        self.assertEqual(self.lab.versions(), [version] * 3)
        self.assert_all_restarted(before)
        self.lab.roll_back()
        self.assertEqual(self.lab.versions(), ["0.1.0"] * 3)


class DeployedWithHistory(Deployed):
    """The same with aad38e4a, whose nodes have a history and keep their secrets."""

    commit, version = "aad38e4a", "0.2.0"


class DeployedByThirdVersion(Deployed):
    """The same with 0bc554ba."""

    commit, version = "0bc554ba", "0.3.0"


class DeployedByFourthVersion(Deployed):
    """The same with ba596261."""

    commit, version = "ba596261", "0.4.0"


class DeployedByFifthVersion(Deployed):
    """The same with 1e6b610a."""

    commit, version = "1e6b610a", "0.5.0"


class DeployedBySixthVersion(Deployed):
    """The same with 1f426925."""

    commit, version = "1f426925", "0.6.0"


class Trees(trees.SiteCase):
    """0bc554ba left what was written into a tree in the release of that time."""

    def test_written_files_return_and_the_node_goes_back(self):
        lab, today = self.lab, self.lab.environment["IMAGEGEN"]
        lab.run(f"rm -r out; {WITHOUT_VERSION}")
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


class Containers(LabCase):
    """Two containers and an encrypted store of 0bc554ba. The tests follow each other."""

    example, nodes, offered = trees.SiteCase.example, trees.SiteCase.nodes, ("podman", "catatonit", "nftables")
    commit = "0bc554ba"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        cls.former = str(programs(cls.commit, "imagegen", "imagegen-install") / "imagegen")
        lab.run(WITHOUT_VERSION)
        lab.run(r"""cd profiles/shop; rm nodes/web[234].yaml services/*; echo 'first-boot: {enable: false}' >>nodes/web1.yaml
            sed -i 's/web, queue/app, store/; $a secrets: {token: {kind: hex32}}' fleet.yaml""")
        for name, text in ("app", containers.APP), ("store", containers.STORE):
            (lab.profiles / f"services/{name}.yaml").write_text(text)
        oci.Image({"start": containers.STORE_START}, Cmd=["/start"], Volumes={"/var/lib/store": {}}).save(lab.project / "store.tar")
        lab.environment["IMAGEGEN_IDENTITY"] = f"{lab.directory}/operator"
        cls.first = cls.write()
        lab.run(f"""export IMAGEGEN={cls.former}; imagegen secrets shop; imagegen operators add first $LAB/operator.pub
            imagegen deploy shop --yes --pin web1={lab.fingerprint('web1')}""")

    @classmethod
    def write(cls, word=None):
        version = cls.lab.next_version()
        files = {"start": containers.START, "www/": "", "www/word": f"{word or version}\n", "data/": ""}
        oci.Image(files, Entrypoint=["/start"], User="app").save(cls.lab.project / "app.tar")
        return version

    def assert_serves(self, version):
        lab = self.lab
        lab.wait_until_well()
        self.assertEqual(lab.run(f"curl -fsS --noproxy '*' http://{self.nodes['web1']}/word").strip(), version)
        self.assertEqual(lab.on("web1", "head -n 1 /var/lib/app/starts; cat /etc/app/config").split(),
                         [self.first, lab.run("imagegen secrets show token").strip()])
        self.assertIn("1234", lab.run("imagegen run web1 app.show"))
        self.assertEqual(lab.run("imagegen exec app -- cat /www/word").strip(), version)

    def test_1_they_are_tended_before_any_deploy(self):
        self.assert_serves(self.first)

    def test_2_a_release_that_fails_goes_back_to_them(self):
        self.write("broken")
        self.assertIn(f"it rolled back to release {self.first}", self.lab.deploy(status=1))
        self.assert_serves(self.first)

    def test_3_they_are_updated_and_go_back_with_a_replaced_secret(self):
        version = self.write()
        self.lab.run("imagegen secrets replace shop/token --yes")
        self.lab.deploy()
        self.assert_serves(version)
        self.lab.run(f"imagegen rollback shop {self.first} --yes")
        self.assert_serves(self.first)
        self.lab.power_cycle("web1")
        self.assert_serves(self.first)

    def test_4_a_colleague_with_the_earlier_program_takes_turns(self):
        for program in "$IMAGEGEN", self.former, "$IMAGEGEN":
            version = self.write()
            self.lab.run(f"IMAGEGEN={program} imagegen deploy shop --yes")
            self.assert_serves(version)

    def test_5_they_get_first_boot_steps_which_that_version_could_not_run_beside_a_command_check(self):
        self.lab.edit("nodes/web1.yaml", "enable: false", "enable: true")
        version = self.write()
        self.lab.deploy()
        self.assert_serves(version)
        self.lab.on("web1", "systemctl start cluster-health-check; mv /var/lib/app/starts /root")
        self.addCleanup(self.lab.on, "web1", "mv /root/starts /var/lib/app")
        self.assertIn("app.service", self.lab.run("imagegen status shop", 1))

    def test_6_remove_takes_the_images_of_both_versions_and_leaves_the_data(self):
        self.lab.run("imagegen remove web1 --yes")
        self.assertEqual(self.lab.on("web1", "podman images --quiet; head -n 1 /var/lib/app/starts"), self.first)


class ContainersOfFourthVersion(Containers):
    """The same with ba596261."""

    commit = "ba596261"


class ContainersOfFifthVersion(Containers):
    """The same with 1e6b610a."""

    commit = "1e6b610a"


class FleetWithoutKey(LabCase):
    """1f426925 gave a fleet without the key `imagegen` its oldest behaviour. The profile stays unchanged."""

    example, fleet, nodes, offered = homes.Homes.example, homes.Homes.fleet, homes.Homes.nodes, ("nftables",)

    def test_each_service_keeps_its_data_and_access_or_the_rollout_refuses(self):
        lab = self.lab
        lab.run(WITHOUT_VERSION + "; rm profiles/shop/nodes/web2.yaml")
        lab.edit("fleet.yaml", "defaults:", "defaults:\n  firewall: true")
        lab.edit("nodes/web1.yaml", "services: .*", "services: [notes, forge, ssh]")
        forge = homes.NOTES.replace("notes", "forge") + "user: forge\nwrites: [/srv/forge]\nstate: {data: 1MiB}\n"
        (lab.profiles / "services/forge.yaml").write_text(forge)
        # The operator of a lab has a link-local address.
        (lab.profiles / "services/ssh.yaml").write_text(lockout.SSH.format(unit="ssh.service", port="from: [169.254.0.0/16]"))
        lab.on("web1", "useradd --system --create-home --home-dir /srv/forge forge")
        lab.run(f"""export IMAGEGEN={programs('1f426925', 'imagegen', 'imagegen-install')}/imagegen
            imagegen secrets shop; imagegen deploy shop --yes --pin web1={lab.fingerprint('web1')}""")
        lab.on("web1", "echo one >>/var/lib/notes/records")

        def assert_state(version, starts):
            self.assertEqual(lab.versions(), [version])
            self.assertEqual(lab.run("imagegen run web1 -c 'cat /var/lib/notes/records; wc -l </srv/forge/starts'").split(),
                             ["one", str(starts)])

        version = lab.next_version()
        said = lab.deploy(status=1)
        self.assertEqual(re.findall(r"error\[(\w+)\]", said), ["RO202"])
        assert_state("0.1.0", 1)
        lab.edit("services/forge.yaml", r"\Z", homes.printed_line(said))
        lab.deploy()
        assert_state(version, 2)
        self.assertEqual(lab.on("web1", "cat /var/lib/notes/served"), "one")
        lab.roll_back()
        assert_state("0.1.0", 3)
