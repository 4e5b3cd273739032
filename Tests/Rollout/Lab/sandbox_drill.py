"""`lab drill sandbox` with real daemons: its YAML is pasted and deployed."""

import os
import signal
import subprocess

import yaml
from lab import eventually
from sandbox_case import ZOOKEEPER, SandboxCase, python_service, shell_service

# A lab's hosts cannot set the clock, so -x keeps chrony from trying.
CHRONY = """
packages: [chrony]
replaces: [chrony]
program: {chronyd: {path: /usr/sbin/chronyd}}
command: [{program: chronyd}, -d, -x, -f, {file: conf}]
ports: {ntp: {udp: 123, from: [clients]}}
files:
  conf:
    text: |
      local stratum 10
      allow all
health: {ready: {command: [/usr/bin/chronyc, -h, 127.0.0.1, tracking]}, steady: 2s}
"""
# Everything that a drill could leave behind on a host.
HOST_STATE = """find /etc /srv /var/lib /var/tmp /run/systemd/system -printf '%p %u %m %s %l\\n' | grep -v ^/var/lib/systemd | sort
systemctl show --property Id,MainPID,ActiveState '*.service' | paste -s | tr '\\t' ' ' | sed 's/  /\\n/g' | grep -v MainPID=0 | sort"""


def exceptions(result: dict) -> dict[str, str]:
    return {key: entry["value"] for key, entry in yaml.safe_load(result["yaml"]).get("sandbox", {}).get("except", {}).items()}


class Daemons(SandboxCase):
    def test_1_zookeeper_needs_one_exception_after_a_first_deploy_has_failed(self):
        self.describe({"zk": yaml.safe_load(ZOOKEEPER)})
        self.deploy(status=1)
        output = self.imagegen("lab drill sandbox", status=1)
        self.assertIn("only the start was tested", output)
        keys = output[output.index("\nsandbox:\n"):].split("\n\n")[0]
        self.assertEqual(exceptions({"yaml": keys}), {"MemoryDenyWriteExecute": "no"})
        self.paste({"zk": keys})
        self.deploy()
        self.assertEqual(self.drill(status=0)["zk"]["result"], "healthy")

    def test_2_chrony_runs_with_its_exceptions_after_a_rollback(self):
        self.describe({"time": yaml.safe_load(CHRONY)})
        self.deploy(status=1)
        result = self.drill()["time"]
        self.assertIn("CAP_SETUID", exceptions(result)["AmbientCapabilities+"])
        self.assertNotRegex(result["yaml"], "CAP_SYS_ADMIN|@known|@privileged|ProtectSystem|NoNewPrivileges")
        self.paste({"time": result["yaml"]})
        self.deploy()


class Programs(SandboxCase):
    nodes = ("n1", "n2")

    def test_1_services_are_cured_in_order_without_any_deploy(self):
        own = {"except": {"SystemCallFilter+": {"value": "mincore", "reason": "reads its cache"},
                          "RestrictAddressFamilies-": {"value": "AF_INET6 AF_NETLINK", "reason": "has no use for them"}}}
        self.describe({
            "calm": shell_service("true"),
            "store": shell_service("mkdir -p /srv/store\ndate >/srv/store/started"),
            "client": python_service("socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)\nos.chown('/var/lib/client', -1, -1)",
                                     state={"data": "1MiB"}, requires=["store"], sandbox=own)})
        results = self.drill()
        self.assertEqual(results["calm"]["result"], "healthy")
        self.assertEqual(yaml.safe_load(results["store"]["yaml"]), {"user": "store", "writes": ["/srv/store"]})
        self.assertEqual(exceptions(results["client"]), {"SystemCallFilter+": "mincore @chown", "RestrictAddressFamilies-": "AF_INET6"})
        self.paste({name: results[name]["yaml"] for name in ("store", "client")})
        self.deploy()

    def test_2_no_exception_helps_a_broken_program_and_the_lab_stays_as_it_was(self):
        self.describe(self.services | {"broken": python_service("import no_such_module", state={"data": "1MiB"}),
                                       "follower": shell_service("true", requires=["broken"])})
        before = self.on_host(HOST_STATE)
        output = self.imagegen("lab drill sandbox", status=1)
        self.assertRegex(output, r"No exception helps broken.*\n(\| .*\n)*\| ModuleNotFoundError")
        self.assertIn("follower was not tried, because it requires broken", output)
        self.assertEqual(self.on_host(HOST_STATE), before)
        self.assertEqual(self.copies(), [])

    def test_3_an_interrupted_or_killed_drill_leaves_nothing(self):
        before = self.on_host(HOST_STATE)
        # A test that runs in the background would pass on that it ignores SIGINT.
        command = ["env", "--default-signal=INT", os.environ["IMAGEGEN"], "lab", "drill", "sandbox"]
        for number in signal.SIGINT, signal.SIGKILL:
            with subprocess.Popen(command, cwd=self.project, stderr=subprocess.PIPE, text=True, start_new_session=True) as drill:
                self.assertTrue(any("fails in its sandbox" in line for line in drill.stderr))
                self.assertEqual(len(self.copies()), 2)
                os.killpg(drill.pid, number)
            eventually(lambda: not self.copies())
            self.assertEqual(self.on_host(HOST_STATE), before)

    def test_4_a_service_that_runs_but_is_not_healthy_is_cured(self):
        code = ("try:\n    os.nice(1)\n    server = socket.create_server(('', 8000))\n"
                "except OSError:\n    pass")
        self.describe({"quiet": python_service(code, ports={"http": {"tcp": 8000, "from": "clients"}},
                                               health={"ready": {"tcp": "http"}, "steady": "1s"})})
        result = self.drill()["quiet"]
        self.assertEqual(exceptions(result), {"SystemCallFilter+": "@resources"})
        self.paste({"quiet": result["yaml"]})
        self.deploy()

    def test_5_a_release_is_never_installed_unstarted_outside_a_lab(self):
        result = subprocess.run(["unshare", "--net", os.environ["IMAGEGEN"], "deploy", "f", "--no-start"], cwd=self.project,
                                capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 2)
        self.assertIn("only `imagegen lab drill` can use --no-start", result.stderr)

    def test_6_a_directory_in_run_that_no_exception_creates_is_found(self):
        self.describe({"chat": shell_service("bash -c 'echo 1 >/run/chat/chat.pid'")})
        result = self.drill()["chat"]
        self.assertEqual(yaml.safe_load(result["yaml"]), {"runtime-directory": "chat"})
        self.paste({"chat": result["yaml"]})
        self.deploy()

    def copies(self) -> list[str]:
        """Returns the directories and control groups of the lab's copies."""
        lab = self.project / "out/.lab"
        places = lab, (lab / "cgroup").read_text().strip()
        return [name for place in places for name in os.listdir(place) if name.startswith("copy-")]
