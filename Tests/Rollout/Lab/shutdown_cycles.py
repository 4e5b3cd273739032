"""A real host sleeps and shuts down with the units for which `lint` reports a cycle outside the boot."""

import re
import sys
from pathlib import Path

from lab import NODES, ROOT, LabCase, eventually

sys.path.append(str(ROOT / "Tests/Units/LaterCycles"))

from system_cases import CASES

NODE = "node01"
UNITS = "/etc/systemd/system"


class Debian13(LabCase):
    example, nodes, debian = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}, "13"

    def on(self, script, **how):
        return self.lab.on(NODE, "set -e\n" + script, **how)

    def boot(self):
        self.lab.power_cycle(NODE)
        eventually(lambda: not self.on("systemctl list-jobs --no-legend"))

    def jobs_in_cycles(self, units, command):
        """Boots with the units, runs a command and shuts down. Returns the types of the jobs that were in a cycle."""
        enabled = " ".join(name for name, text in units.items() if "[Install]" in text)
        for name, text in units.items():
            self.on(f"install -D /dev/stdin {UNITS}/{name}", text=text)
        self.on(f"systemctl --quiet enable {enabled}; sync" if enabled else "sync")
        self.boot()
        self.assertEqual(self.on("journalctl --boot --quiet --grep 'ordering cycle' || true"), "")
        cursor = self.on("journalctl --quiet --lines=0 --show-cursor").split()[-1]
        root = Path(self.lab.hosts.root(NODE))
        self.on(command)
        self.on("systemctl --no-block poweroff", check=False)
        eventually(lambda: not root.exists())
        self.boot()
        log = self.on(f"journalctl --quiet --after-cursor='{cursor}'")
        self.on(f"cd {UNITS}; rm {' '.join(units)}; find . -xtype l -delete")
        self.assertIn("Stopped target", log)
        return set(re.findall(r"Found ordering cycle(?: on|:) \S+/(\w+)", log))

    def test_systemd_finds_each_cycle_and_none_after_its_fix(self):
        # The machine that runs the lab must not sleep, and its hosts lack the PAM module that sets XDG_RUNTIME_DIR.
        self.on(f"""mkdir -p /var/log/journal {UNITS}/{{systemd-suspend,user@}}.service.d
            printf '[Service]\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >{UNITS}/user@.service.d/login.conf
            printf '[Service]\\nExecStart=\\nExecStart=/bin/true\\n' >{UNITS}/systemd-suspend.service.d/pretend.conf""")
        for name, case in CASES.items():
            with self.subTest(name):
                self.assertEqual(self.jobs_in_cycles(case.units, case.command), {case.job})
                self.assertEqual(self.jobs_in_cycles(case.units | case.fix, case.command), set())


class Debian12(Debian13):
    debian = "12"
