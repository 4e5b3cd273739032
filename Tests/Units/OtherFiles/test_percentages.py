"""Gives percentages to every resource limit of this machine's systemd, and compares the linter with `systemd-analyze verify`."""
import re
import subprocess

from linter import LintCase
from systemds import Systemd

VALUES = ("0%", "0.0%", "0.01%", "50%", "50.5%", "50.55%", "50.555%", "50.%", ".5%", "100%", "100.00%", "100.01%", "512%", "0144%",
          "0145%", "08%", "0x10%", "+5%", "-5%", "50 %", "1.2.3%", "%", "9" * 30 + "%", "5.5‰", "5.55‰", "1000‰", "1001‰", "50‱", "5.5‱",
          "10001‱")


class Percentages(LintCase):
    def test_a_percentage_is_an_error_if_systemd_ignores_it(self):
        systemd = Systemd()
        dump = subprocess.check_output([*systemd.command("lib/systemd/systemd"), "--dump-configuration-items"], text=True)
        names = set(re.findall(r"^(\w*Memory\w*(?:Min|Low|High|Max|Limit)|TasksMax|CPUQuota)=", dump, re.MULTILINE))
        self.assertGreater(len(names), 9)
        lines = [f"{name}={value}" for name in sorted(names) for value in VALUES]
        files = {f"s{number}.service": f"[Service]\nExecStart=/bin/true\n{line}\n" for number, line in enumerate(lines)}
        messages = "\n".join(line for line in systemd.verify(files) if "instead" not in line)
        ignored = {lines[int(number)] for number in re.findall(r"s(\d+)\.service:3:", messages)}
        self.write(files)
        findings = self.lint("--systemd-version", str(systemd.version), "--select", "SY013", ".")
        reported = {files[found["unit"]].splitlines()[-1] for found in findings if found["severity"] == "error"}
        self.assertLess(len(lines) / 4, len(ignored))
        self.assertEqual(reported, ignored)

    def test_the_help_names_percentages_that_systemd_accepts(self):
        for line, limits in ("MemoryMax=150%", ["0.01%", "100%"]), ("TasksMax=512%", ["0%", "100%"]), ("CPUQuota=0.001%", ["0.01%"]):
            start = "[Service]\nExecStart=/bin/true\n"
            self.write({"a.service": f"{start}{line}\n"})
            [finding] = self.lint("--select", "SY013", ".")
            self.assertEqual(re.findall(r"[\d.]+%", finding["help"]), limits)
            for limit in limits:
                self.assertEqual(Systemd().verify({"a.service": f"{start}{line.split('=')[0]}={limit}\n"}), [])
