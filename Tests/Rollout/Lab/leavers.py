"""An operator leaves a cluster that is in use."""

import re
import shutil
import socket
import ssl

import etcd
from lab import NODES
from witness import Etcd, Witness

SSH = "ssh -F none -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -q"
STEPS = ["gets the new release key", "learn to trust", "step 2 of 3", "gets release", "all services ready", "step 3 of 3",
         "drop the old CA", "step 2 of 3", "gets the new host key"]


class Client(Etcd):
    """Has its files as a client outside the team gets them."""

    def reload(self):
        shown = self.lab.directory / "client.pem"
        self.lab.run(f"(umask 077; for part in crt key; do imagegen secrets show etcd/keys/client.witness.clients.$part; done >{shown})")
        authorities = "".join(path.read_text() for path in self.secrets.glob("authorities/clients*.crt"))
        context = ssl.create_default_context(cadata=authorities)
        context.load_cert_chain(shown)
        self.context = context


class Leaver(etcd.LabCase):
    packages = etcd.EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.environment["IMAGEGEN_IDENTITY"] = str(lab.directory / "operator")
        lab.run("ssh-keygen -q -t ed25519 -N '' -C leaver -f $LAB/leaver")
        keys = {name: (lab.directory / f"{name}.pub").read_text().strip() for name in ("operator", "leaver")}
        lab.edit("fleet.yaml", "defaults:", f"defaults:\n  access:\n    admins:\n      owner: [{keys['operator']}]\n      leaver: [{keys['leaver']}]")
        lab.edit("services/etcd.yaml", "health:", "health:\n  steady: 1s")
        lab.pin()
        lab.deploy()
        Client.lab = lab
        cls.etcd = Client(lab)
        lab.run("""imagegen operators add owner $LAB/operator.pub; imagegen operators add leaver $LAB/leaver.pub
            age-keygen 2>/dev/null | age-keygen -y | imagegen operators add spare -""")

    def setUp(self):
        lab = self.lab
        shutil.copytree(lab.project, lab.directory / "theirs", symlinks=True)
        self.theirs = "cd $LAB/theirs; export IMAGEGEN_IDENTITY=$LAB/leaver"
        self.host_keys = self.shown_keys()
        lab.run(f"{SSH} -i $LAB/leaver leaver@{etcd.FIRST} true")
        self.witness = Witness(self.etcd, NODES.values(), 2379)
        self.addCleanup(self.witness.stop)
        self.assertRegex(lab.run("imagegen operators remove leaver"), r"fleet.yaml:\d+.*can still log in")
        lab.run("imagegen secrets rekey", 1)
        lab.run("sed -i /leaver/d profiles/etcd/fleet.yaml; imagegen secrets rekey")
        lab.next_version()
        self.etcd.reload()
        self.assertIn("RO057", lab.run("imagegen status --fail-on warning", 1))

    def shown_keys(self):
        return set(re.findall(r"AAAA\S+", self.lab.run(f"ssh-keyscan {' '.join(NODES.values())}")))

    def assert_shut_out(self):
        lab = self.lab
        self.witness.stop()
        self.assertGreaterEqual(self.witness.fewest, 2)
        self.assertEqual((bool(self.witness.written), self.witness.lost(etcd.FIRST)), (True, set()))
        self.assertIn("nothing to do", lab.deploy())
        self.assertEqual(self.shown_keys() & self.host_keys, set())
        lab.run(f"""{self.theirs}; imagegen secrets show etcd/node01/node01-peers.key >$LAB/peer.key
            sed -i 's/sequence: [0-9]*/sequence: 99/' profiles/etcd/fleet.yaml; imagegen build etcd""")
        for node, address in NODES.items():
            lab.run(f"{SSH} -i $LAB/leaver leaver@{address} true", 255)
            lab.run(f"cp $LAB/theirs/out/etcd/{node}/bundle/*.tar {lab.hosts.root(node)}/root/theirs.tar")
            self.assertIn("not trusted", lab.on(node, "! imagegen-install verify /root/theirs.tar 2>&1"))
            context = ssl.create_default_context(cafile=lab.project / "secrets/etcd/authorities/peers.crt")
            context.load_cert_chain(lab.directory / "theirs/secrets/etcd/node01/node01-peers.crt", lab.directory / "peer.key")
            with self.assertRaises(ssl.SSLError), context.wrap_socket(socket.create_connection((address, 2380), 10), server_hostname=address) as peer:
                peer.recv(1)
        lab.run(f"{self.theirs}; imagegen deploy etcd --yes", 1)
        lab.run(f"{self.theirs}; imagegen secrets show etcd/keys/release.key --secrets $LAB/project/secrets", 1)
        said = lab.run("imagegen status --fail-on warning", 1)
        self.assertNotIn("RO057", said)
        self.assertIn("could read the key of CA clients", said)


class Whole(Leaver):
    def test_one_edit_and_three_commands_and_then_the_clients(self):
        lab = self.lab
        self.assertIn("must follow in the same run", lab.run("imagegen deploy node01 --yes", 1))
        lab.deploy()
        self.assert_shut_out()

        former = self.etcd.context
        lab.run("imagegen secrets rekey --ca clients")
        self.etcd.reload()
        self.witness = Witness(self.etcd, NODES.values(), 2379)
        lab.next_version()
        lab.deploy()
        self.witness.stop()
        self.assertGreaterEqual(self.witness.fewest, 2)
        self.assertEqual(self.witness.lost(etcd.FIRST), set())
        self.assertNotRegex(lab.run("imagegen status"), "CE058|RO057")
        self.etcd.context = former
        self.assertFalse(etcd.works(self.etcd.put, etcd.FIRST, 1, 10))


class Killed(Leaver):
    def test_a_run_that_is_killed_at_each_step_is_finished_by_the_next(self):
        for step in STEPS:
            run = self.lab.start("imagegen deploy etcd --yes")
            etcd.eventually(lambda run=run, step=step: run.process.poll() is not None or step in run.log.read_text(), 300)
            if run.process.poll() is None:
                run.kill()
            else:
                run.end()
        self.lab.deploy()
        self.assert_shut_out()
