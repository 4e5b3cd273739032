"""An office whose nodes have BMCs. Importing this moves the process into a network of its own, which needs root."""
import ctypes
import json
import os
import pty
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Netboot/BootServer"))
from bmc_machine import PASSWORD, USER, Certificate, Machine
from office import Fleet, Office, OfficeCase, mac
from redfish_mock import RedfishMock

CLONE_NEWNET = 0x40000000
if ctypes.CDLL(None).unshare(CLONE_NEWNET):
    raise PermissionError("these tests need root")
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def machine(number=1, is_on=False):
    return Machine(f"3f1e0a52-7a4b-4c39-9d5e-{number:012x}", mac(number), f"CZ{number}", is_on)


class Desk(Office):
    def start(self, line, where=".", stdin=subprocess.DEVNULL):
        # Nothing listens at that proxy, which curl has to ignore.
        environment = {"PATH": f"{self.path}/bin:{os.environ['PATH']}", "HOME": str(self.path), "NO_COLOR": "1",
                       "https_proxy": "http://127.0.0.1:1"}
        return subprocess.Popen(["sh", "-ec", line], cwd=self.path / where, env=environment, stdin=stdin,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


class PowerCase(OfficeCase):
    def setUp(self):
        self.office = Desk(self)
        self.certificate = Certificate(self.office.path / "tls")
        self.pins = self.office.path / "secrets/rack/bmc_keys"

    def serving(self, bmc):
        self.addCleanup(bmc.close)
        return bmc

    def mock(self, *machines, kind=RedfishMock, **settings):
        return self.serving(kind(machines, self.certificate, **settings))

    def rack(self, *bmcs, is_pinned=True, **settings):
        """The nodes n1, n2 and so on have these BMCs, and the UUIDs of the machines 1, 2 and so on."""
        self.office.check_out(Fleet.of(len(bmcs), **settings))
        self.edit("fleet", secrets={"bmc": {"kind": "given"}}, defaults={"power": {"user": USER, "secret": "bmc"}})
        for number, bmc in enumerate(bmcs, 1):
            if bmc:
                self.edit(f"nodes/n{number}", power={"protocol": bmc.protocol, "address": bmc.address},
                          netboot={"uuid": machine(number).uuid})
        self.set_password(PASSWORD)
        if is_pinned:
            self.pins.write_text("".join(f"{bmc.address} {self.certificate.pin}\n" for bmc in bmcs if bmc))

    def set_password(self, text, words="bmc"):
        with self.office.start(f"imagegen secrets set {words}", stdin=subprocess.PIPE) as process:
            said = process.communicate(text)[0]
        self.assertEqual(process.returncode, 0, said)

    def edit(self, name, **sections):
        path = self.office.path / f"profiles/rack/{name}.yaml"
        profile = json.loads(path.read_text())
        for key, values in sections.items():
            profile[key] = profile.get(key, {}) | values
        path.write_text(json.dumps(profile, indent=1))

    def power(self, words, status=0):
        said = self.office.run(f"imagegen power {words}", status)
        self.assertNotIn(PASSWORD, said)
        return said

    def follow(self, said, word):
        return self.office.run(next(line for line in re.findall("`(imagegen [^`]*)`", said) if word in line))

    def converse(self, words, *answers):
        """At a terminal. Each answer is a function that is called when its question is open."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        said = ""
        with self.office.start(f"imagegen power {words} 2>&0 || echo status $? >&0; echo ended >&0", stdin=theirs):
            answers = list(answers)
            while not said.endswith("ended\r\n"):
                said += os.read(ours, 4096).decode()
                if said.endswith("[y/N] "):
                    os.write(ours, f"{answers.pop(0)() if answers else 'n'}\n".encode())
        return said
