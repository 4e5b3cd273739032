"""A boot server and machines with BMCs, all in a lab's network."""

import ctypes
import http.server
import itertools
import json
import shlex
import socket
import struct
import threading
import time

from hosts import DEBIAN, NETWORK
from lab import LabCase, eventually
from rack_machine import ARMED, SERVER, Machine, Served

# isort: split
from bmc_machine import PASSWORD, USER, Certificate
from office import PARTS
from redfish_mock import RedfishMock
from sshd import UNPACKED

INSTALL = "imagegen install rack --from pxe --pin-reported --yes"


def addresses(count):
    return {f"n{number:02}": f"10.77.0.{100 + number}" for number in range(1, count + 1)}


def pretend_a_synchronised_clock():
    """A first release has no --skip. So for this process and its children, a seccomp filter answers adjtimex(2) and
    clock_adjtime(2) with 0."""
    load_number, jump_if_equal, answer, allow, no_error = 0x20, 0x15, 0x06, 0x7FFF0000, 0x00050000
    steps = [(load_number, 0, 0, 0), (jump_if_equal, 2, 0, 159), (jump_if_equal, 1, 0, 305), (answer, 0, 0, allow),
             (answer, 0, 0, no_error)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    assert ctypes.CDLL(None).prctl(22, 2, struct.pack("HP", len(steps), ctypes.addressof(code))) == 0


class WebServer(http.server.ThreadingHTTPServer):
    """Serves the root and logs reports as nginx does. Below /step, installers ask for their machines' work."""

    request_queue_size = 128

    def __init__(self, rack):
        class Handler(http.server.SimpleHTTPRequestHandler):
            def do_GET(self):
                match self.path.split("/")[1:]:
                    case ["step", node, step]:
                        self.send_response(204 if rack.machines[node].install(step) else 500)
                    case ["report", *_]:
                        with (rack.lab.project / "access.log").open("a") as log:
                            log.write(f'{self.client_address[0]} - - [{time.strftime("%d/%b/%Y:%T %z")}] "{self.requestline}" 204 0\n')
                        self.send_response(204)
                    case _:
                        return super().do_GET()
                return self.end_headers()

            def log_message(self, *_):
                pass

        super().__init__((SERVER, 80), lambda *words: Handler(*words, directory=rack.root))
        threading.Thread(target=self.serve_forever, daemon=True).start()


class RackCase(LabCase):
    """Each test gets a new project, and blank machines that are off."""

    example, nodes = "Tests/Rollout/Lab/fleets/rack", addresses(2)
    command, machine_type, maxDiff = INSTALL, Machine, None

    @classmethod
    def setUpClass(cls):
        pretend_a_synchronised_clock()
        super().setUpClass()
        lab = cls.lab
        lab.run(f"mkdir $LAB/parts; cp -r profiles $LAB; cd $LAB/parts; {PARTS}")
        cls.certificate = Certificate(lab.directory / "bmc")
        lab.program("mmdebstrap", f"exec tar -C {lab.directory}/parts/debian -c var")
        lab.environment["XDG_CACHE_HOME"] = f"{lab.directory}/cache"

    def setUp(self):
        lab = self.lab
        lab.run("rm -rf ./*; cp -r $LAB/profiles .; mkdir profiles/rack/nodes; touch access.log; git init -q; git add profiles")
        self.root, self.journal, self.lock = lab.project / "pxe", [], threading.Lock()
        self.machines = {name: self.machine_type(self, name, number) for number, name in enumerate(self.nodes, 1)}
        self.addCleanup(self.enterContext(WebServer(self)).shutdown)
        for machine in self.machines.values():
            self.addCleanup(machine.signal, "off")
            machine.bmc = RedfishMock([machine], self.certificate)
            self.addCleanup(machine.bmc.close)
        self.addCleanup(lab.end_commands)
        image = {"kernel": f"{lab.directory}/parts/image/bzImage", "modules": f"{lab.directory}/parts/initrd/lib/modules/6.12.0"}
        self.settings = {
            "fleet": {"schema": 1, "name": "rack", "imagegen": "0.6.0"},
            "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": NETWORK, "gateway": SERVER, "dns": [SERVER]}},
            "secrets": {"bmc": {"kind": "given"}},
            "defaults": {"target": {"distribution": "debian", "version": DEBIAN}, "outputs+": ["netboot"], "services": ["web"],
                         "netboot": {"image": image}, "packages": ["python3"],
                         "power": {"protocol": "redfish", "user": USER, "secret": "bmc"},
                         "disk": {"layout": "single-ext4", "size": "4GiB", "firmware": "bios", "volumes": {"root": "rest"}},
                         "access": {"authorized-keys": [(lab.directory / "operator.pub").read_text().strip()]}}}
        self.profiles = {name: {"node": name, "mac": machine.mac, "addresses": {"lan": machine.address},
                                "netboot": {"serial": machine.serial}, "disk": {"serial": machine.disk_serial},
                                "power": {"address": machine.bmc.address}}
                         for name, machine in self.machines.items()}

    def save(self):
        (self.lab.profiles / "fleet.yaml").write_text(json.dumps(self.settings, indent=1))
        for name, profile in self.profiles.items():
            (self.lab.profiles / f"nodes/{name}.yaml").write_text(json.dumps(profile, indent=1))

    def need_a_secret(self):
        """The nodes then wait for the rollout, and do not install their first release by themselves."""
        self.settings["secrets"]["token"] = {"kind": "password"}
        self.lab.edit("services/web.yaml", "ports:", "credentials: {token: {secret: token}}\nports:")

    def prepare(self):
        """All that comes before `install`. The root has only one node, so that `install` has to publish."""
        self.save()
        self.lab.run(f"printf %s {shlex.quote(PASSWORD)} | imagegen secrets set bmc; imagegen publish n01 --to pxe --server {SERVER}")
        self.pins = self.lab.project / "secrets/rack/bmc_keys"
        self.pins.write_text("".join(f"{machine.bmc.address} {machine.bmc.pin}\n" for machine in self.machines.values()))
        self.reports = self.lab.start("exec imagegen boot reports access.log --follow --to pxe")

    def remote_root(self):
        """The same root, behind an sshd on the lab's loopback."""
        lab = self.lab
        lab.program("ssh", '''case $* in *pxe1*) set -- -F none -o HostName=127.0.0.1 -o UserKnownHostsFile=$LAB/servers "$@" ;; esac
            exec /usr/bin/ssh "$@" ''')
        lab.start(f"""echo "* $(<$LAB/operator.pub)" >$LAB/servers; echo "root:*:0:0::$LAB:/bin/sh" >$LAB/passwd
            echo sshd:*:99:99::/:/bin/false >>$LAB/passwd; export LD_LIBRARY_PATH=$(echo {UNPACKED}/usr/lib/*-linux-gnu)
            exec unshare --mount sh -ec 'mount --bind $LAB/passwd /etc/passwd; mount -t tmpfs run /run; mkdir /run/sshd; exec "$@"' - \\
              {UNPACKED}/usr/sbin/sshd -D -e -f /dev/null -h $LAB/operator -o ListenAddress=127.0.0.1 -o StrictModes=no \\
              -o AuthorizedKeysFile=$LAB/operator.pub -o "SetEnv PATH=${{IMAGEGEN%/*}}:/usr/bin" """).until("listening")
        return f"pxe1:{self.root}"

    def install(self, options="", status=0):
        return self.lab.run(f"{self.command} {options}", status)

    def reach(self, machine, event, options=""):
        """Starts the command, and returns it when the machine waits at this point."""
        machine.waits_at, count = event, machine.events.count(event)
        command = self.lab.start(f"exec {self.command} {options}")
        eventually(lambda: machine.events.count(event) > count or command.process.poll() is not None, 300)
        self.assertIsNone(command.process.poll(), command.log.read_text())
        return command

    def changes_nothing(self, line, status):
        def state():
            return list(self.journal), Served(self.root).generation, [machine.override for machine in self.machines.values()]

        before = state()
        said = self.lab.run(line, status)
        self.assertEqual(state(), before, said)
        return said

    def assert_installed(self, *names):
        """These were wiped once and serve, none was switched after its wipe, and nothing is left over for any machine."""
        self.assertEqual(sorted(self.those("partition")), sorted(names), self.journal)
        for machine in map(self.machines.get, names):
            self.assertEqual(machine.events[machine.events.index("partition"):],
                             ["partition", "copy", "configure", "firmware", "system"], machine.name)
            self.assertTrue(self.answers(machine.address, 8000), machine.name)
        self.assert_tidy()

    def assert_tidy(self):
        self.assertEqual(self.armed(), [])
        self.assertEqual([name for name, machine in self.machines.items() if machine.override == "network"], [])

    def most_at_once(self):
        """How many machines were between their armed boot and their new system at the same time."""
        return max(itertools.accumulate({"check": 1, "system": -1}.get(event, 0) for _, event in self.journal))

    @staticmethod
    def answers(address, port):
        with socket.socket() as link:
            link.settimeout(5)
            return link.connect_ex((address, port)) == 0

    def armed(self):
        return sorted(node for node, kind in Served(self.root).kinds().items() if kind == ARMED)

    def those(self, *events):
        """The machines with these events, in their order."""
        return [name for name, event in self.journal if event in events]
