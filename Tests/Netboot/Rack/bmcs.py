"""Puts sushy-tools in front of machine 1 and pyghmi in front of machine 2, and prints their addresses.

usage: bmcs.py PASSWORD COMMAND…     The command gets a machine's number and the BMC's boot device, and ends when it restarts.
"""
import os
import pathlib
import signal
import subprocess
import sys
import threading

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Rollout/Power"))

from bmc_emulators import Pyghmi, Sushy
from bmc_machine import Certificate, Machine


class Virtual(Machine):
    def __init__(self, number):
        super().__init__(f"3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e0{number}", f"52:54:00:00:01:0{number}", f"CZ240{number}")
        self.number, self.thread, self.unplugged = number, None, threading.Event()

    def started(self, device):
        self.unplugged.clear()
        self.thread = threading.Thread(target=self.run, args=[device])
        self.thread.start()

    def stopped(self):
        self.unplugged.set()
        self.thread.join()

    def run(self, device):
        while True:
            with subprocess.Popen([*sys.argv[2:], str(self.number), device or "default"], process_group=0) as process:
                while process.poll() is None:
                    if self.unplugged.wait(0.2):
                        os.killpg(process.pid, signal.SIGTERM)
                        return
            device = self.take_override()


print(Sushy(Virtual(1), Certificate(os.path.abspath("bmc")), sys.argv[1]).address, Pyghmi(Virtual(2), sys.argv[1]).address, flush=True)
signal.pause()
