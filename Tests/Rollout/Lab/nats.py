"""A real NATS cluster with JetStream."""

import json
import re

from lab import NODES, LabCase, eventually
from witness import JetStream, works


class Basics(LabCase):
    example = "profiles/examples/clusters/nats"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        # The test connects from outside the network of the peers.
        cls.lab.edit("services/nats.yaml", r"4222, from: \[peers\]", "4222, from: [peers, clients]")
        cls.lab.pin()
        cls.lab.deploy()

    def test_a_cluster_forms_and_a_message_written_on_one_node_is_read_on_another(self):
        client = JetStream(self.lab, 4222, "NUMBERS", "numbers")
        stream = {"name": "NUMBERS", "subjects": ["numbers.*"], "num_replicas": 3}
        eventually(lambda: works(client.ask, NODES["node01"], "$JS.API.STREAM.CREATE.NUMBERS", stream))
        eventually(lambda: works(client.put, NODES["node01"], 1))
        self.assertEqual(client.numbers(NODES["node02"]), {1})

    def test_a_release_restarts_the_leader_last(self):
        # The firewall admits only peers to the monitoring port.
        fetch = f"import urllib.request; print(urllib.request.urlopen('http://{NODES['node01']}:8222/jsz').read().decode())"
        leader = json.loads(self.lab.on("node02", f'no_proxy="*" python3 -c "{fetch}"'))["meta_cluster"]["leader"]
        self.lab.release()
        said = self.lab.deploy()
        self.assertEqual(re.findall(r"(\w+) .*leads nats now", said), [leader])
        self.assertEqual(re.findall(r"(\w+): switches", said)[2:], [leader])
