"""The device filter and the host's capabilities, under the systemd of a virtual machine that Tests/VM/host-privileges boots.

$PROJECT is the directory with the machine's profiles, and $PIN names its host key.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

import yaml

LAB_TESTS = pathlib.Path(__file__).resolve().parents[2] / "Rollout/Lab"
sys.path.append(str(LAB_TESTS))

from probed_fleet import following
from sandbox_advice import APPLICATION, checked_call
from sandbox_case import advised_keys, python_service

PROJECT = pathlib.Path(os.environ["PROJECT"])
PROFILES = PROJECT / "profiles/shop"
SSH_TIMEOUT_STATUS = 3
FUSE, TUNNEL = "/dev/fuse", "/dev/net/tun"
# The preset, its exceptions, and the devices that a service can then open for reading and writing.
DEVICE_CASES = {
    "controller": ("network-controller", {}, ["/dev/zero", TUNNEL]),
    "manager": ("virtual-machine-manager", {}, ["/dev/zero", TUNNEL]),
    "added": ("network-controller", {"DeviceAllow+": f"{FUSE} rw"}, ["/dev/zero", TUNNEL, FUSE]),
    "read-only": ("network-controller", {"DeviceAllow+": f"{FUSE} r"}, ["/dev/zero", TUNNEL]),
    "removed": ("network-controller", {"DeviceAllow-": TUNNEL}, ["/dev/zero"]),
    "replaced": ("network-controller", {"DeviceAllow=": f"{FUSE} rw"}, ["/dev/zero", FUSE]),
    "strict": ("network-controller", {"DevicePolicy": "strict", "DeviceAllow+": "/dev/null rw"}, [TUNNEL]),
    "visible": ("network-daemon", {"PrivateDevices": "no"}, ["/dev/zero", TUNNEL, FUSE]),
    "listed": ("network-daemon", {"PrivateDevices": "no", "DeviceAllow+": f"{FUSE} rw"}, ["/dev/zero", FUSE]),
}
DEVICE_PROBE = f"""for device in /dev/zero {TUNNEL} {FUSE}; do
  if (exec 3<>"$device") 2>/dev/null; then echo "$device"; fi
done >"$STATE_DIRECTORY/opened"
"""


def device_probe(preset: str, exceptions: dict[str, str], **keys: str) -> dict:
    """Returns a service that records in its state which devices it can open."""
    sandbox = {"preset": preset, "except": {key: {"value": value, "reason": "test"} for key, value in exceptions.items()}}
    return {"program": {"sh": {"path": "/bin/sh"}}, "command": [{"program": "sh"}, {"file": "probe"}],
            "files": {"probe": {"text": DEVICE_PROBE}}, "start": {"type": "oneshot", "restart": "no"},
            "state": {"data": "1MiB"}, "sandbox": sandbox} | keys


class MachineCase(unittest.TestCase):
    maxDiff = None

    def imagegen(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([os.environ["IMAGEGEN"], *arguments], cwd=PROJECT, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, check=False)

    def describe(self, services: dict[str, dict]) -> None:
        """Writes the profiles of the next release, in which the node runs these services."""
        shutil.rmtree(PROFILES / "services")
        (PROFILES / "services").mkdir()
        for name, keys in services.items():
            (PROFILES / f"services/{name}.yaml").write_text(yaml.safe_dump({"service": name} | keys, sort_keys=False))
        node, fleet = PROFILES / "nodes/node01.yaml", PROFILES / "fleet.yaml"
        node.write_text(re.sub(r"(?m)^services: .*\n", "", node.read_text()) + f"services: {json.dumps(list(services))}\n")
        sequence = int(re.findall(r"sequence: (\d+)", fleet.read_text())[0]) + 1
        fleet.write_text(re.sub(r"version: 0\.\d+\.0, sequence: \d+", f"version: 0.{sequence}.0, sequence: {sequence}", fleet.read_text()))

    def deploy(self, status: int = 0) -> str:
        # On a busy host, an emulated machine can miss ssh's timeout.
        for _ in range(5):
            result = self.imagegen("deploy", "shop", "--pin", os.environ["PIN"], "--yes", "--start-empty", "--confirm-within", "20min")
            if result.returncode != SSH_TIMEOUT_STATUS:
                break
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout + result.stderr


class Devices(MachineCase):
    def cancelled_settings(self) -> dict[str, str]:
        """Returns the help of each PR170, by service."""
        findings = json.loads(self.imagegen("check", "--format", "json").stdout)["diagnostics"]
        return {pathlib.Path(finding["file"]).stem: finding["help"] for finding in findings if finding["code"] == "PR170"}

    def test_a_service_opens_the_devices_that_its_sandbox_allows_and_no_others(self) -> None:
        services, expected = {}, {}
        for name, (preset, exceptions, devices) in DEVICE_CASES.items():
            for kind, user in {"dynamic": {}, "static": {"user": "shared"}}.items():
                services[f"{name}-{kind}"] = device_probe(preset, exceptions, **user)
                expected[f"{name}-{kind}"] = devices

        # An open policy alone has no effect, so `check` reports it. Its advice has to open every device.
        cancelled = {f"open-{preset}": device_probe(preset, {"DevicePolicy": "auto"}) for preset in ("network-controller", "network-daemon")}
        self.describe(services | cancelled)
        advice = self.cancelled_settings()
        self.assertEqual(set(advice), set(cancelled))
        for name, service in cancelled.items():
            services[name] = following(advice[name], service)
            expected[name] = ["/dev/zero", TUNNEL, FUSE]
        services["overruled"] = device_probe("network-controller", {}, unit={"Service": {"DevicePolicy": "auto"}})
        expected["overruled"] = ["/dev/zero", TUNNEL]

        self.describe(services)
        self.deploy()
        lines = self.imagegen("run", "node01", "-c", "grep -H . /var/lib/*/opened").stdout
        opened: dict[str, list[str]] = {}
        for name, device in re.findall(r"/var/lib/([\w-]+)/opened:(\S+)", lines):
            opened.setdefault(name, []).append(device)
        self.assertEqual(opened, expected)


class Advice(MachineCase):
    def assert_cured(self, name: str, code: str, expected: str, sandbox: dict) -> None:
        """Checks that the program fails, that the advice has the expected text, and that the program runs with it."""
        # The service reports that it is ready only after the code has run, which takes long in an emulator.
        notification = "\nsocket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b'READY=1', os.environ['NOTIFY_SOCKET'])"
        service = python_service(code + notification, sandbox=sandbox, start={"type": "notify", "timeout": "10min"})
        self.describe({name: service})
        output = self.deploy(status=1)
        keys = advised_keys(output[output.rindex("help: "):])
        self.assertIn(expected, keys, output)
        self.describe({name: service | yaml.safe_load(keys)})
        self.deploy()

    def test_a_higher_limit(self) -> None:
        lower = "import resource\nresource.setrlimit(resource.RLIMIT_CORE, (0, 0))\n"
        self.assert_cured("limit", lower + checked_call("setrlimit", "4, (ctypes.c_ulong * 2)(1, 1)"), "CAP_SYS_RESOURCE", APPLICATION)

    def test_a_higher_priority(self) -> None:
        self.assert_cured("priority", "os.setpriority(os.PRIO_PROCESS, 0, -1)", "CAP_SYS_NICE", APPLICATION)

    def test_locked_memory(self) -> None:
        lower = "import resource\nresource.setrlimit(resource.RLIMIT_MEMLOCK, (0, 0))\n"
        self.assert_cured("memory", lower + checked_call("mlockall", "1"), "CAP_IPC_LOCK", APPLICATION)

    def test_the_clock(self) -> None:
        self.assert_cured("timely", "import time\ntime.clock_settime(time.CLOCK_REALTIME, time.time())", "CAP_SYS_TIME", {})

    def test_a_filtered_device_is_added_to_the_other_rules(self) -> None:
        sandbox = {"preset": "network-controller", "except": {"DeviceAllow+": {"value": "/dev/kmsg r", "reason": "test"}}}
        self.assert_cured("device", f"os.open('{FUSE}', os.O_RDWR)", f"[/dev/kmsg r, {FUSE} rw]", sandbox)

    def test_a_strict_device_policy_needs_the_null_device(self) -> None:
        sandbox = {"preset": "network-controller", "except": {"DevicePolicy": {"value": "strict", "reason": "test"}}}
        self.assert_cured("strict", "", "/dev/null rw", sandbox)
