"""The example of Prometheus and the node exporter."""

import urllib.parse

from lab import eventually
from stack_case import StackCase

NODES = {"mon1": "10.77.0.41", "mon2": "10.77.0.42", "mon3": "10.77.0.43"}


class Targets(StackCase):
    fleet, nodes = "prometheus", NODES

    def measured(self):
        """The addresses that have a series for their processors."""
        query = urllib.parse.urlencode({"query": "count by (instance) (node_cpu_seconds_total)"})
        found = self.network.json(f"http://{NODES['mon1']}:9090/api/v1/query?{query}")["data"]["result"]
        return {series["metric"]["instance"].removesuffix(":9100") for series in found}

    def test_every_node_is_measured_and_a_new_one_after_a_reload(self):
        # The test connects from outside the network of the peers.
        self.stack.release(("services/metrics.yaml", "from: [peers]", "from: [clients]"))
        self.stack.deploy()
        eventually(lambda: self.measured() == set(NODES.values()))
        before = self.starts("prometheus"), self.starts("prometheus-node-exporter")
        self.assertEqual([len(starts) for starts in before], [1, 3])
        (self.stack.profiles / "nodes/mon4.yaml").write_text("node: mon4\naddresses: {lan: 10.77.0.44}\n")
        self.stack.release()
        self.stack.type("imagegen lab up")
        self.assertRegex(self.stack.deploy(), r"mon1 .*reloads")
        eventually(lambda: self.measured() == {*NODES.values(), "10.77.0.44"})
        self.assertEqual((self.starts("prometheus"), self.starts("prometheus-node-exporter")), before)
