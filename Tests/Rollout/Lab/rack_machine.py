"""A machine of a rack, without emulation. It runs the boot image that a root serves, and its disk boots as a host of the lab."""

import pathlib
import shutil
import subprocess
import sys
import threading

from lab import HERE, ROOT, eventually

sys.path += [str(ROOT / "Tests/Netboot/BootServer"), str(ROOT / "Tests/Rollout/Power")]

import bmc_machine
from booting import ARMED, IMAGE, Served
from office import mac

SERVER = "10.77.0.1"


class Machine(bmc_machine.Machine):
    """Its events go into the rack's journal: `on`, `reset` and `off` from outside, `firmware`, then `image`, `installer` or
    `system` for what that starts, and the installer's steps from `check` to `configure`. `partition` is the wipe."""

    def __init__(self, rack, name, number):
        super().__init__(f"3f1e0a52-7a4b-4c39-9d5e-{number:012}", mac(number), f"CZ{number:04}")
        self.rack, self.name, self.address, self.disk_serial = rack, name, rack.lab.nodes[name], f"D{number:04}"
        self.directory = rack.lab.project / "machines" / name
        self.image = self.directory / "image"
        self.has_cable, self.is_disk_first, self.keeps_override = True, False, False
        # A vendor's system boots, and answers nothing.
        self.has_system = self.has_vendors_system = False
        self.waits_at = self.fails_at = None
        self.thread, self.unplugged = None, threading.Event()
        self.directory.mkdir(parents=True)
        with (self.directory / "disk").open("wb") as disk:
            disk.truncate(4 << 30)
        self.lab = rack.lab.hosts.directory / "out/.lab"
        self.memory = pathlib.Path(f"/proc/{(self.lab / 'keeper').read_text().strip()}/root{self.lab}/memory")
        self.files = self.memory / "hosts" / name / "root"
        self.control("power_off")

    def control(self, function, *words):
        subprocess.run([self.lab / "control", "in_keeper", function, self.name, *words], check=True)

    @property
    def events(self):
        return [event for name, event in self.rack.journal if name == self.name]

    def note(self, event):
        self.rack.journal.append((self.name, event))

    def passes(self, event):
        """Whether it gets past this point."""
        unplugged = self.unplugged
        self.note(event)
        while self.waits_at == event and not unplugged.wait(0.1):
            pass
        return not unplugged.is_set() and self.fails_at != event

    def signal(self, name):
        self.note(name)
        super().signal(name)

    def set_boot(self, device, is_lasting=False):
        super().set_boot(device, is_lasting or self.keeps_override)

    def started(self, device):
        self.unplugged = threading.Event()
        self.thread = threading.Thread(target=self.run, args=[device], daemon=True)
        self.thread.start()

    def stopped(self):
        self.unplugged.set()
        self.thread.join()

    def run(self, override):
        """From power on to power off."""
        while self.passes("firmware") and not self.unplugged.wait(1):
            first = override or ("disk" if self.is_disk_first else "network")
            boots_disk = first == "disk" and (self.has_system or self.has_vendors_system)
            boot = Served(self.rack.root)[self.mac]
            if self.has_cable and boot.kind in (IMAGE, ARMED) and not boots_disk:
                if self.passes("installer" if boot.nonce else "image"):
                    self.run_image(boot)
                if self.unplugged.is_set():
                    return
                override = self.take_override()
                continue
            if self.has_system and self.passes("system"):
                self.control("power_on")
            self.unplugged.wait()
            self.control("power_off")
            return

    def run_image(self, boot):
        """Until it restarts, or loses its power."""
        shutil.rmtree(self.image, ignore_errors=True)
        self.image.mkdir()
        for file in boot.files[1:]:
            subprocess.run(["bsdtar", "-xf", self.rack.root / "store/sha256" / file], cwd=self.image, check=True)
        for name, text in {"cmdline": " ".join(f"{key}={value}" for key, value in boot.words.items()),
                           "sys/block/vda/serial": self.disk_serial, "sys/block/vda/size": 8 << 20,
                           "sys/class/dmi/id/product_serial": self.serial, "run/imagegen/mac": self.mac,
                           "run/imagegen/server": SERVER}.items():
            (self.image / name).parent.mkdir(parents=True, exist_ok=True)
            (self.image / name).write_text(f"{text}\n")
        start = '"$0" plug "$1" && exec unshare --mount --uts --pid --fork --kill-child "$2" "$3"'
        control = self.lab / "control"
        # `control` stays as the parent of its command, unless that is `exec`.
        with subprocess.Popen([control, "in_keeper", "exec", "unshare", "--net", "sh", "-c", start, control, self.name,
                               HERE / "rack-hardware", self.image], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as process:
            while process.poll() is None and not self.unplugged.wait(0.2):
                pass
            self.control("set_port", "down")
            process.kill()

    def install(self, step):
        """Does a step of the installer, and returns whether that has worked."""
        if not self.passes(step):
            return False
        if step == "partition":
            self.has_system = self.has_vendors_system = False
        elif step == "copy":
            self.lay_out_system()
        elif step == "configure":
            subprocess.run(["cp", "-R", "--remove-destination", f"{self.image}/install/files/.", self.files], check=True)
            self.add_stand_ins()
            self.has_system = True
        return True

    def add_stand_ins(self):
        (self.files / "var/lib/imagegen-os/order").write_text(f"none none rack/{self.name}\n")
        for program in "sbin/init", "bin/lsblk", "bin/timedatectl":
            (self.files / "usr" / program).unlink()
            shutil.copy(HERE / "rack-hardware", self.files / "usr" / program)

    def lay_out_system(self):
        # Hosts are added through one directory of the lab.
        with self.rack.lock:
            self.control("add", next(self.memory.glob("systems/*")) / "system.tar", "root")

    def run_another_system(self):
        """One that imagegen has not installed."""
        self.lay_out_system()
        self.has_system = self.is_disk_first = True
        self.signal("on")
        eventually(lambda: self.rack.answers(self.address, 22))
