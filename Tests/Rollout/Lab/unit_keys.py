"""Each key of a service, with each kind of unit: systemd acts on it, or `check` says that it cannot."""

import json
import re

from probed_fleet import COMPLAINTS, ProbedCase, with_errors

SLEEPER = {"program": {"sleep": {"path": "/bin/sleep"}}, "command": [{"program": "sleep"}, "infinity"]}
# The sections of a package's units. NAME stands for the service's name.
PACKAGE_UNITS = {
    "service": "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target",
    "timer": "[Timer]\nOnCalendar=yearly\n[Install]\nWantedBy=timers.target",
    "socket": "[Socket]\nListenStream=/run/NAME.sock\n[Install]\nWantedBy=sockets.target",
    "path": "[Path]\nPathExists=/run/never\n[Install]\nWantedBy=paths.target",
    "mount": "[Mount]\nWhat=none\nWhere=/NAME\nType=tmpfs\n[Install]\nWantedBy=local-fs.target",
}
# For each key, a value and the property or credential that the unit then has. The other keys act outside the unit.
KEYS = {
    "description": ("A probed service", None),
    "documentation": (["https://my.example/probed"], r"Documentation=.*my\.example/probed"),
    "unit-name": ("renamed-NAME", None),
    "parameters": ({"size": {"type": "integer", "default": 3}}, None),
    "packages": (["procps"], None),
    "replaces": (["replaced-NAME.service"], None),
    "replaces-packages": (["ed"], None),
    "program": (SLEEPER["program"], None),
    "command": (SLEEPER["command"], "ExecStart=.*sleep infinity"),
    "start.type": ("simple", "Type=simple"),
    "start.notifies": ("live", None),
    "start.estimate": ("2s", None),
    "start.timeout": ("47s", "Timeout(Start)?USec=47s"),
    "start.stop-timeout": ("43s", "TimeoutStopUSec=43s"),
    "start.restart": ("on-failure", "Restart=on-failure"),
    "start.restart-delay": ("7s", "RestartUSec=7s"),
    "start.attempts": (3, None),
    "start.pid-file": ("/run/NAME.pid", None),
    "requires": (["needed"], r"Requires=.*needed\.service"),
    "wants": (["needed"], r"Wants=.*needed\.service"),
    "after": (["needed"], r"After=.*needed\.service"),
    "ports": ({"api": {"tcp": "PORT", "network": "lan", "from": ["clients"]}}, None),
    "state": ({"data": "1MiB"}, "RequiresMountsFor=.*/var/lib/NAME"),
    "has-data": (False, None),
    "safe-to-copy": (True, None),
    "may-lose": (["/var/lib/NAME"], None),
    "writes": (["/srv/NAME"], "RequiresMountsFor=.*/srv/NAME"),
    "runtime-directory": ("NAME", "(RuntimeDirectory=|ReadWritePaths=-?/run/)NAME"),
    "working-directory": ("/usr/share", "WorkingDirectory=/usr/share"),
    "user": ("daemon", None),
    "credentials": ({"token": {"secret": "token"}}, "token$"),
    "environment": ({"MARK": "hello"}, "Environment=.*MARK=hello"),
    "environment-file": ({"path": "/etc/NAME.env", "entries": {"MARK": "hello"}}, None),
    "sandbox": ({"preset": "application"}, "MemoryDenyWriteExecute=no"),
    "limits": ({"nofile": 4321}, "LimitNOFILE=4321"),
    "files": ({"config": {"path": "/etc/NAME.conf", "text": "hello"}}, None),
    "validate": (["/bin/true"], None),
    "reload": ("SIGHUP", "ExecReload=.*kill -s HUP"),
    "health": ({"ready": {"command": ["/bin/true"]}}, None),
    "tasks": ({"tidy": {"script": "true", "schedule": "yearly"}}, None),
    "posture": ({"tls": "required"}, None),
    "instances": (["one"], None),
    "unit.Unit": ({"RefuseManualStop": "no", "JobTimeoutSec": 77}, "JobTimeoutUSec=1min 17s"),
    "unit.Service": ({"OOMScoreAdjust": 123}, "OOMScoreAdjust=123"),
    "unit.Install": ({"Alias": "alias-NAME.service"}, None),
}
# The first three name the service and its form. The others have labs of their own, as they need an image or a server.
OTHER_KEYS = {"service", "existing-unit", "wrapper", "repositories", "container", "try-first", "join", "setup"}


def service_with(key, form, name, port):
    value = json.loads(json.dumps(KEYS[key][0]).replace("NAME", name).replace('"PORT"', str(port)))
    outer, _, inner = key.partition(".")
    shape = SLEEPER if form == "generated" else {"existing-unit": f"{name}.{form}"}
    return shape | {outer: {inner: value} if inner else value}


class Keys(ProbedCase):
    def test_1_the_table_has_every_key(self):
        definitions = json.loads(self.lab.run("imagegen schema"))["$defs"]
        keys = set(definitions["service"]["properties"]) - {"start", "unit"}
        for parent in ("start", "unit"):
            reference = definitions["service"]["properties"][parent]
            keys |= {f"{parent}.{key}" for key in definitions[re.search(r'\$defs/([^"]+)', json.dumps(reference))[1]]["properties"]}
        self.assertEqual(keys, set(KEYS) | OTHER_KEYS)

    def test_2_a_key_is_refused_reported_or_in_effect(self):
        cases = {f"{form}{number}": (key, form) for number, key in enumerate(KEYS) for form in ("generated", *PACKAGE_UNITS)}
        services = {name: service_with(key, form, name, 20000 + port) for port, (name, (key, form)) in enumerate(cases.items())}
        services["needed"] = SLEEPER
        while refused := with_errors(findings := self.declare(services)):
            for name in refused:
                del services[name], cases[name]
        self.assertGreater(len(services), 150)
        for name in [name for name, found in findings.items() if "PR093" in str(found)]:
            services[name]["user"] = name
        self.declare(services)
        self.install_packages({name: form for name, (_, form) in cases.items() if form != "generated"})
        self.deploy()
        self.lab.power_cycle("node01")
        self.assertEqual(self.on("systemctl is-system-running --wait"), "running")
        self.assertEqual(COMPLAINTS.findall(self.on("journalctl -b _PID=1 -o cat")), [])

        reported = {name for name, found in findings.items() if "PR173" in str(found)}
        wrong = []
        for name, (key, form) in cases.items():
            if KEYS[key][1]:
                unit = f"{name}.{'service' if form == 'generated' else form}"
                properties = self.on(f"systemctl show {unit}; ! test -e /run/credentials/{unit} || ls /run/credentials/{unit}")
                if bool(re.search("^" + KEYS[key][1].replace("NAME", name), properties, re.MULTILINE)) == (name in reported):
                    wrong.append((key, form, name in reported))
        self.assertFalse(wrong)
        self.assert_both_lints_agree()
        self.assertEqual(with_errors(self.declare(services)), reported)

    def test_3_the_advice_for_a_timer_and_a_socket_gives_the_variable(self):
        self.install_packages({"nightly": "timer", "listener": "socket"})
        services = {name: {"existing-unit": unit, "environment": {"MARK": "hello"}}
                    for name, unit in {"nightly": "nightly.timer", "listener": "listener.socket"}.items()}
        findings = self.declare(services)
        for name, service in services.items():
            [help_line] = [finding["help"] for finding in findings[name]]
            key, value = re.search(r"`([\w-]+): \[?([\w.]+)]?`", help_line).groups()
            del service["existing-unit"]
            service[key] = value
        services["nightly"]["tasks"] = {"run": {"script": 'echo "$MARK" >/run/mark', "schedule": "yearly"}}
        self.assertEqual(dict(self.declare(services)), {})
        self.deploy()
        self.assertEqual(self.on("systemctl start nightly-run.service && cat /run/mark"), "hello")
        self.assertIn("MARK=hello", self.on("xargs -0 </proc/$(systemctl show -P MainPID listener.service)/environ"))

    def install_packages(self, forms):
        """Writes the units that packages would bring, each with the service that it starts."""
        files = {f"{name}.{kind}": PACKAGE_UNITS[kind].replace("NAME", name) for name, form in forms.items() for kind in {form, "service"}}
        script = "".join(f"cat >/usr/lib/systemd/system/{name} <<'END'\n{text}\nEND\n" for name, text in files.items())
        self.on("bash -e && systemctl daemon-reload", text=script)


class Debian12(Keys):
    debian = "12"


class ShippedUnit(ProbedCase):
    """A service brings the file of its `existing-unit`."""

    def declare_mount(self, name, directory, size):
        text = f"[Mount]\nWhat=none\nWhere=/srv/nas-media\nType=tmpfs\nOptions=size={size}\n"
        return self.declare({"media": {"existing-unit": name, "files": {"unit": {"path": f"{directory}/{name}", "text": text}}},
                             "app": SLEEPER | {"user": "app", "requires": ["media"], "writes": ["/srv/nas-media"]}})

    def assert_app_sees(self, size):
        self.assertEqual(self.on("findmnt --task $(systemctl show -P MainPID app) -no SIZE /srv/nas-media | tail -n 1").strip(), size)

    def test_the_unit_starts_changes_and_ends_with_its_release(self):
        [finding] = self.declare_mount("srv-nas-media.mount", "/usr/local/lib/systemd/system", "1M")["media"]
        name = finding["help"].removeprefix("rename the file to ")
        self.assertEqual(dict(self.declare_mount(name, "/usr/local/lib/systemd/system", "1M")), {})
        directory = re.search(r"give its file `path: (\S+)/[^/]+`", self.lab.deploy("--start-empty", 1))[1]
        for size in "1M", "2M":
            self.assertEqual(dict(self.declare_mount(name, directory, size)), {})
            self.deploy()
            self.assert_app_sees(size)
        self.assertIn("Mounted", self.lab.run("imagegen logs media"))
        self.lab.run("imagegen status --fail-on warning && imagegen restart media --all --yes")
        self.lab.run("imagegen build --all && cd out/probed/node01 && sha256sum --check --quiet SHA256SUMS")
        self.lab.run("imagegen rollback probed --yes")
        self.assert_app_sees("1M")
        self.declare({"app": SLEEPER})
        self.deploy()
        self.assertEqual(self.on("findmnt /srv/nas-media; systemctl list-unit-files --no-legend 'srv-*'; true"), "")
