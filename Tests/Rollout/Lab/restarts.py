"""What restarts on a host with a real systemd, and in which order."""

import hashlib
import json
import os
import random
import shutil
import sys

from hosts import DEBIAN
from lab import NODES, LabCase

NODE = "node01"
SCRIPT = '#!/bin/sh\n[ "$KIND" = job ] || exec sleep infinity\n'


class OneHost(LabCase):
    """A fleet of one node, whose services each test writes."""

    example, nodes = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.write({"idle": {"program": {"sh": {"path": "/bin/sleep"}}, "command": [{"program": "sh"}, "infinity"]}})
        cls.lab.pin()
        cls.lab.deploy()

    @classmethod
    def write(cls, services, secrets=()):
        """Writes the next release."""
        lab = cls.lab
        lab.sequence += 1
        fleet = {"fleet": {"schema": 1, "name": lab.fleet, "imagegen": "0.6.0"}, "networks": {"lan": {"cidr": "10.77.0.0/24"}},
                 "release": {"version": f"0.{lab.sequence}.0", "sequence": lab.sequence, "epoch": "2026-01-01"},
                 "secrets": {name: {"kind": "hex32"} for name in secrets},
                 "defaults": {"target": {"distribution": "debian", "version": DEBIAN}, "services": list(services)}}
        (lab.profiles / "fleet.yaml").write_text(json.dumps(fleet))
        shutil.rmtree(lab.profiles / "services", ignore_errors=True)
        (lab.profiles / "services").mkdir()
        for name, service in services.items():
            (lab.profiles / f"services/{name}.yaml").write_text(json.dumps({"service": name, **service}))

    def installer(self, verb, options="", check=True):
        """Builds, brings bundle and secrets to the node, and runs the installer there."""
        self.lab.run(f"""imagegen build {NODE}; to={self.lab.hosts.root(NODE)}/root/new
            rm -rf $to; mkdir -p $to/extra-files; cp -a out/*/{NODE}/{{bundle,extra-files}} $to 2>/dev/null || :""")
        return self.again(verb, options, check)

    def again(self, verb, options="", check=True):
        return self.lab.on(NODE, f"imagegen-install {verb} new/bundle/*.tar --secrets new/extra-files {options}", check=check)

    def install(self, options=""):
        """Exit status and messages. 50 says that the rule about the clock was skipped."""
        said = self.installer("install", f"--skip ND035 {options} 2>&1; echo $?", check=False)
        status = int(said.split()[-1])
        return 0 if status == 50 else status, said

    def invocations(self, services):
        """What systemd gives each start of a unit."""
        units = [f"{name}.service" for name in services]
        return dict(zip(units, self.lab.on(NODE, f"systemctl show -P InvocationID {' '.join(units)}").split(), strict=True))


class RandomFleet:
    """Services that own a file, a payload directory, a secret and a variable, and that may name or require each other."""

    def __init__(self, rng, profiles):
        self.rng, self.profiles = rng, profiles
        self.names = [f"s{number}" for number in range(rng.randint(4, 6))]
        self.services, self.requires, self.readers = {}, {}, {}
        for index, name in enumerate(self.names):
            self.add(name, self.names[:index])
        for name in self.names:
            self.refer(name)

    def add(self, name, earlier):
        rng = self.rng
        payload = self.profiles / "payloads" / name
        shutil.rmtree(payload, ignore_errors=True)
        (payload / "static").mkdir(parents=True)
        (payload / "run").write_text(SCRIPT)
        (payload / "run").chmod(0o755)
        for number in range(rng.choice([1, 12])):
            (payload / f"static/{number}.css").write_text(name)
        is_job = rng.random() < 0.25
        # Of a secret at a path of its own, the unit says nothing.
        secret = rng.choice([{}, {"path": f"/etc/{name}/token"}])
        self.services[name] = service = {
            "program": {"main": {"payload": f"payloads/{name}", "executable": "run"}}, "command": [{"program": "main"}],
            "user": name, "environment": {"KIND": "job" if is_job else "daemon", "LEVEL": "first"},
            "start": {"type": "oneshot" if is_job else "exec"}, "credentials": {"token": {"secret": name, **secret}},
            "files": {"config": {"path": f"/etc/{name}/config", "toml": {"level": "first"}}}}
        for other in earlier:
            if strength := rng.choice(["requires", "wants", "after", None, None, None]):
                service.setdefault(strength, []).append(other)
        self.requires[name] = service.get("requires", [])
        self.digest(name)

    def things(self, name):
        """The path of what can change, by kind."""
        secret = self.services[name]["credentials"]["token"].get("path", f"/etc/imagegen/secrets/{name}")
        return {"file": f"/etc/{name}/config", "payload": f"/opt/{name}/static/0.css", "secret": secret}

    def refer(self, name):
        """Names things of other services, exactly or nearly."""
        rng, service = self.rng, self.services[name]
        for number in range(2):
            other = rng.choice([other for other in self.names if other != name])
            kind, path = rng.choice(list(self.things(other).items()))
            how = rng.choice(["word", "variable", "directory", "longer", "text"])
            if how in ("word", "variable"):
                self.readers.setdefault((other, kind), set()).add(name)
            if how == "variable":
                service["environment"][f"OTHER_{number}"] = path
            elif how == "text":
                service["files"][f"notes{number}"] = {"text": path}
            else:
                service["command"].append({"word": f"--with={path}", "longer": f"{path}.old"}.get(how, os.path.dirname(path)))
        if rng.random() < 0.3:
            service["unit"] = {"Service": {"ExecStartPre": "/usr/local/bin/imagegen-install --version"}}

    def digest(self, name):
        payload = self.profiles / "payloads" / name
        files = sorted(str(file.relative_to(payload)) for file in payload.rglob("*") if file.is_file())
        listed = "".join(f"{hashlib.sha256((payload / file).read_bytes()).hexdigest()}  {file}\n" for file in files)
        self.services[name]["program"]["main"]["sha256"] = hashlib.sha256(listed.encode()).hexdigest()

    def change(self, kind, store):
        """Changes one thing; the units that have to restart."""
        owner, value = self.rng.choice(self.names), f"v{self.rng.getrandbits(32)}"
        if kind == "file":
            self.services[owner]["files"]["config"]["toml"]["level"] = value
        elif kind == "variable":
            self.services[owner]["environment"]["LEVEL"] = value
        elif kind == "secret":
            (store / "keys" / owner).unlink()
        else:
            (self.profiles / f"payloads/{owner}/static/0.css").write_text(value)
            self.digest(owner)
        restarting = {owner} | self.readers.get((owner, kind), set())
        # A service requires earlier ones only.
        for name in self.names:
            if restarting.intersection(self.requires[name]):
                restarting.add(name)
        return sorted(f"{name}.service" for name in restarting)


class Changes(OneHost):
    maxDiff = None

    def test_diff_plan_and_node_name_the_restarts_that_happen(self):
        seed = os.environ.get("IMAGEGEN_SEED", "1")
        seed = random.randrange(2**32) if seed == "random" else int(seed)
        print(f"IMAGEGEN_SEED={seed}", file=sys.stderr)
        rng, lab = random.Random(seed), self.lab
        for _ in range(int(os.environ.get("FLEETS", "3"))):
            fleet = RandomFleet(rng, lab.profiles)
            self.write(fleet.services, fleet.names)
            lab.run(f"imagegen secrets {lab.fleet}")
            status, said = self.install()
            self.assertEqual(status, 0, said)
            for kind in ("file", "payload", "secret", "variable"):
                self.check(fleet, kind, fleet.change(kind, lab.project / "secrets" / lab.fleet))

    def check(self, fleet, kind, expected):
        lab = self.lab
        self.write(fleet.services, fleet.names)
        lab.run(f"imagegen secrets {lab.fleet}")
        said = {
            "diff": json.loads(lab.run(f"imagegen diff {NODE} --format json 2>/dev/null"))["nodes"][0]["restarts"],
            "deploy": json.loads(lab.run(f"imagegen deploy {NODE} --format json --dry-run 2>/dev/null"))["plans"][0]["nodes"][0]["restarts"],
            "plan": json.loads(self.installer("plan", "--json"))["restart"]}
        before = self.invocations(fleet.names)
        self.again("install", "--skip ND035 || [ $? = 50 ]")
        said["systemd"] = sorted(unit for unit, start in self.invocations(fleet.names).items() if start != before[unit])
        self.assertEqual(said, dict.fromkeys(said, expected), f"a {kind} changed in\n{json.dumps(fleet.services)}")


def shell(script, release, **keys):
    """A service that runs a script, with `note` for the order of events."""
    return {"program": {"sh": {"path": "/bin/sh"}}, "user": "shop", "writes": ["/var/log/order"],
            "command": [{"program": "sh"}, "-c", f'note() {{ echo "$1 $RELEASE" >>/var/log/order/events; }}; {script}'],
            "environment": {"RELEASE": release}, **keys}


class Order(OneHost):
    def setUp(self):
        self.lab.on(NODE, "rm -f /var/log/order/events")

    def events(self):
        return self.lab.on(NODE, "cat /var/log/order/events; rm /var/log/order/events").splitlines()

    def test_a_changed_job_runs_once_before_the_daemon_that_follows_it(self):
        def release(name, strength, end=0):
            # By their names, the daemon would be the first.
            self.write({"app": shell("note serving; exec sleep infinity", name, **{strength: ["migrate"]}),
                        "migrate": shell(f"sleep 0.5; note migrated; exit {end}", name,
                                         start={"type": "oneshot", "restart": "no"})})
            return self.install()[0], self.events()

        self.assertEqual(release("one", "requires"), (0, ["migrated one", "serving one"]))
        self.assertEqual(release("two", "requires"), (0, ["migrated two", "serving two"]))
        self.assertEqual(release("bad", "requires", end=1), (40, ["migrated bad", "migrated two", "serving two"]))
        self.assertEqual(release("three", "after"), (0, ["migrated three", "serving three"]))
        self.lab.on(NODE, "imagegen-install rollback --for-good")
        self.assertEqual(self.events(), ["migrated two", "serving two"])

    def test_the_time_to_stop_is_not_part_of_the_time_to_start(self):
        for release in ("one", "two"):
            script = 'trap "sleep 6; exit" TERM; while :; do sleep 0.1; done'
            self.write({"slow": shell(script, release, start={"stop-timeout": "10min"})})
            status, said = self.install("--timeout 3")
            self.assertEqual(status, 0, said)
        self.assertIn("waiting for slow.service (it is stopping)", said)

    def test_a_service_that_answers_wrongly_is_named_with_its_answer(self):
        self.write({"web": shell("exec /usr/bin/python3 -m http.server 8080", "one", ports={"http": {"tcp": 8080, "from": "clients"}},
                                 health={"ready": {"http": "http", "path": "/up"}})})
        status, said = self.install("--timeout 8")
        self.assertEqual(status, 40, said)
        self.assertIn("web.service runs, but is not ready after 8 s: GET /up: 404", said)
        self.assertEqual(self.lab.state(NODE)["lastRun"]["unit"], "web.service")

    def test_a_service_that_fails_to_start_is_not_tried_again(self):
        self.write({"never": shell("note tried; exit 3", "one", start={"type": "notify", "restart-delay": "1min"})})
        status, said = self.install()
        self.assertEqual((status, self.events().count("tried one")), (40, 1), said)
        self.assertIn("never.service fails with exit status 3", said)

    def test_a_service_that_systemd_does_not_start_fails_the_release(self):
        def release(name):
            self.write({"app": shell("exec sleep infinity", name, requires=["disk"]),
                        "disk": shell("test ! -e /run/broken", "one", start={"type": "oneshot", "restart": "no"})})
            return self.install()

        self.assertEqual(release("one")[0], 0)
        self.lab.on(NODE, "touch /run/broken; systemctl stop disk")
        status, said = release("two")
        self.assertEqual(status, 40, said)
        self.assertIn("app.service was not started", said)
