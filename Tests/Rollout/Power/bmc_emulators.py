"""Starts sushy-tools or pyghmi on loopback, in front of a `Machine`. Needs scripts/lib/with-bmc-emulators."""
import json
import os
import subprocess
import tempfile
import threading
from pathlib import Path

from bmc_machine import PASSWORD, USER


class Emulator:
    """Serves until `close`. `events` has what the emulator has noted: logins, and the firmware of boot flags."""

    protocol = None

    def __init__(self, machine, **settings):
        self.machine, self.events = machine, []
        self.directory = tempfile.TemporaryDirectory()
        self.process = subprocess.Popen(
            [os.environ["BMC_PYTHON"], "-I", Path(__file__).with_name("emulator_process.py"), self.protocol],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=self.directory.name)
        self.send({"user": USER, **settings})
        self.send(self.facts())
        self.address = f"127.0.0.1:{int(self.process.stdout.readline())}"
        self.thread = threading.Thread(target=self.relay, daemon=True)
        self.thread.start()

    def facts(self):
        return {name: getattr(self.machine, name) for name in ("uuid", "mac", "serial", "is_on", "override")}

    def send(self, value):
        print(json.dumps(value), file=self.process.stdin, flush=True)

    def relay(self):
        for line in self.process.stdout:
            name, *arguments = json.loads(line)
            if name == "note":
                self.events += arguments
            else:
                getattr(self.machine, name)(*arguments)
            self.send(self.facts())

    def close(self):
        with self.process, self.directory:
            self.process.kill()
            self.thread.join()


class Sushy(Emulator):
    """It has no serial number, keeps a boot device for ever, and refuses to disable one."""

    protocol = "redfish"

    def __init__(self, machine, certificate, password=PASSWORD):
        self.pin = certificate.pin
        super().__init__(machine, password=password, tls=[certificate.path, certificate.key])


class Pyghmi(Emulator):
    """`unanswered` names commands that it carries out in silence: reset, boot."""

    protocol = "ipmi"

    def __init__(self, machine, password=PASSWORD, has_suite_17=True, unanswered=()):
        super().__init__(machine, password=password, has_suite_17=has_suite_17, unanswered=unanswered)
