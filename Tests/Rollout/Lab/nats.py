"""A real NATS cluster with JetStream."""

from lab import NODES, LabCase, eventually
from witness import JetStream, works


class Basics(LabCase):
    example = "profiles/examples/clusters/nats"

    def test_a_cluster_forms_and_a_message_written_on_one_node_is_read_on_another(self):
        self.lab.pin()
        self.lab.deploy()
        client = JetStream(self.lab, 4222, "NUMBERS", "numbers")
        stream = {"name": "NUMBERS", "subjects": ["numbers.*"], "num_replicas": 3}
        eventually(lambda: works(client.ask, NODES["node01"], "$JS.API.STREAM.CREATE.NUMBERS", stream))
        eventually(lambda: works(client.put, NODES["node01"], 1))
        self.assertEqual(client.numbers(NODES["node02"]), {1})
