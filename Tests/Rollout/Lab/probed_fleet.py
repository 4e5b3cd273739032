"""A fleet on one host whose services a test generates, so that systemd can judge many of them in one deploy."""

import copy
import json
import re
import shutil
from collections import defaultdict

import yaml
from lab import HERE, NODES, LabCase

# What systemd logs about a line that it does not act on, or a unit that it cannot order.
COMPLAINTS = re.compile(r".*(?:[Ii]gnor|Unknown (?:key|section)|Failed to parse|ordering cycle|bad unit file).*")


def probing(attempt, **keys):
    """A service that runs the probe once."""
    command = [{"program": "python"}, "-IS", "/usr/local/lib/probe.py", *attempt.split()]
    return {"program": {"python": {"path": "/usr/bin/python3"}}, "command": command, "start": {"type": "oneshot", "restart": "no"},
            "state": {"data": "1MiB"}} | keys


def following(help_line, service):
    """Returns the service with the changes that a help line spells out. Of alternatives, it takes the first."""
    service = copy.deepcopy(service)
    snippets = re.findall(r"`([^`]+: [^`]+)`", help_line.split(", or ")[0].replace("…", "advised"))
    assert snippets, f"nothing to paste in: {help_line}"
    for snippet in snippets:
        change = yaml.load(snippet, yaml.BaseLoader)
        if snippet[0].isupper():
            service.setdefault("sandbox", {}).setdefault("except", {}).update(change)
        elif "sandbox" in change:
            service["sandbox"].update(change["sandbox"])
        else:
            service.update(change)
    return service


def with_errors(findings):
    return {name for name, found in findings.items() if any(finding["severity"] == "error" for finding in found)}


class ProbedCase(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/probed", {"node01": NODES["node01"]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.lab.on("node01", "cat >/usr/local/lib/probe.py", text=(HERE / "sandbox_probe.py").read_text())

    def on(self, script, **how):
        return self.lab.on("node01", script, **how)

    def declare(self, services):
        """Replaces the node's services, and returns the warnings and errors of `check` by service."""
        shutil.rmtree(self.lab.profiles / "services", ignore_errors=True)
        (self.lab.profiles / "services").mkdir()
        for name, service in services.items():
            (self.lab.profiles / f"services/{name}.yaml").write_text(json.dumps({"service": name} | service, indent=1))
        self.lab.edit("nodes/node01.yaml", r"services: .*", f"services: {json.dumps(list(services))}")
        findings = defaultdict(list)
        for finding in self.findings("check"):
            if finding["severity"] != "note":
                findings[finding.get("file", "").split("/")[-1].removesuffix(".yaml")].append(finding)
        return findings

    def findings(self, command):
        return json.loads(self.lab.run(f"imagegen {command} --format json 2>/dev/null", None))["diagnostics"]

    def deploy(self):
        """Deploys, and returns what the probe of each service has logged."""
        cursor = self.on("journalctl -n 0 --show-cursor -q").split(": ")[1]
        self.lab.next_version()
        said = self.lab.deploy("--start-empty && echo deployed", None)
        self.assertTrue(said.endswith("deployed\n"), said[said.find("error"):][:4000])
        entries = [json.loads(line) for line in self.on(f"journalctl --sync; journalctl -o json --after-cursor '{cursor}'").splitlines()]
        self.assertEqual([entry["MESSAGE"] for entry in entries if entry.get("_PID") == "1" and COMPLAINTS.match(entry["MESSAGE"])], [])
        return {entry["SYSLOG_IDENTIFIER"]: entry["MESSAGE"].removeprefix("result: ")
                for entry in entries if str(entry["MESSAGE"]).startswith("result: ")}

    def observe(self, services):
        """Returns the findings and the probes' results, both by service."""
        # The journal cannot tell the unit of a process that has ended. A sandbox that cannot be set up must not fail the deploy.
        named = {name: service | {"unit": {"Service": {"SyslogIdentifier": name, "SuccessExitStatus": 226}}} for name, service in services.items()}
        findings = self.declare(named)
        results = self.deploy()
        return findings, {name: results.get(name, "not started") for name in services}

    def verify_written_units(self):
        """Has the host's systemd load the units that `build` writes, and returns its complaints."""
        self.lab.run("imagegen build --all")
        self.on("rm -rf /root/units")
        self.lab.run(f"cp -r out/probed/node01/units {self.lab.hosts.root('node01')}/root/units")
        said = self.on("cd /root/units && SYSTEMD_UNIT_PATH=$PWD: systemd-analyze verify --man=no ./*.service 2>&1 || true")
        return COMPLAINTS.findall(said)

    def assert_both_lints_agree(self):
        """What lint finds in the written units, it must find in the profiles too."""
        self.lab.run("imagegen build --all")
        systemd = self.on("systemctl --version").split()[1]
        in_files = {finding["code"] for finding in self.findings(f"lint --systemd-version {systemd} out/probed/node01/units")
                    if finding["severity"] != "note"}
        self.assertLessEqual(in_files, {finding["code"] for finding in self.findings("lint --all")})
