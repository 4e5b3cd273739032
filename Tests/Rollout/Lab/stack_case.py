"""What the tests of the stacks with a database, or with monitoring, share."""

import atexit
import pathlib
import signal
import unittest

from stack import Stack
from stack_clients import Network


class StackCase(unittest.TestCase):
    """Begins with one deploy to bare hosts. The tests of a class share these, and follow each other."""

    fleet: str
    nodes: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        # unittest skips its cleanups when it is interrupted, and the hosts would keep running.
        atexit.register(cls.doClassCleanups)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        cls.stack = Stack(cls.fleet, cls.addClassCleanup)
        cls.stack.up()
        cls.network = Network(cls.stack)
        cls.stack.deploy()

    def secret_file(self, name: str) -> pathlib.Path:
        return self.stack.project / f"out/.lab/secrets/{self.fleet}/keys/{name}"

    def secret(self, name: str) -> str:
        return self.secret_file(name).read_text().strip()

    def starts(self, unit: str) -> set[str]:
        """A word for each node that runs the unit, which changes when that restarts."""
        return {self.stack.on(node, f"systemctl show -P InvocationID {unit}") for node in self.nodes} - {""}
