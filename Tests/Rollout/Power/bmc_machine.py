"""A machine as its BMC sees it. The mock and both emulators stand in front of one."""
import base64
import hashlib
import subprocess
from pathlib import Path

USER = "admin"
PASSWORD = "a\"b\\c d:e'$x"


class Machine:
    """Subclasses say what it does in `started` and `stopped`, which run on the BMC's thread."""

    def __init__(self, uuid, mac, serial=None, is_on=False):
        self.uuid, self.mac, self.serial, self.is_on = uuid, mac, serial, is_on
        self.override = None  # or "network", "disk"
        self.is_lasting = False
        self.hangs = False
        self.signals = []
        self.starts = []

    def started(self, device):
        """`device` is the override that this start has used, or None."""

    def stopped(self):
        """Also the first half of a reset."""

    def set_boot(self, device, is_lasting=False):
        self.override, self.is_lasting = device, is_lasting

    def take_override(self):
        """For each start, also one that the machine's own system causes."""
        device = self.override
        if not self.is_lasting:
            self.override = None
        return device

    def signal(self, name):
        """One of on, off, shutdown and reset."""
        self.signals.append(name)
        was_on = self.is_on
        if was_on and (name in ("off", "reset") or name == "shutdown" and not self.hangs):
            self.is_on = False
            self.stopped()
        if name == ("reset" if was_on else "on"):
            self.is_on = True
            self.starts.append(self.take_override())
            self.started(self.starts[-1])


class Certificate:
    """Signed by itself, in a new directory. Many BMCs can share one."""

    def __init__(self, directory):
        Path(directory).mkdir(parents=True)
        self.path, self.key = f"{directory}/certificate", f"{directory}/key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=bmc", "-keyout", self.key, "-out", self.path], check=True, capture_output=True)
        public = subprocess.check_output(["openssl", "pkey", "-in", self.key, "-pubout", "-outform", "der"])
        self.pin = "sha256//" + base64.b64encode(hashlib.sha256(public).digest()).decode()
