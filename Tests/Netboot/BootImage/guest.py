"""The scripts of the boot image with dash and busybox, on files in place of hardware, and with a web server on loopback."""

import http.server
import pathlib
import shutil
import subprocess
import tempfile
import threading
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[3] / "Sources"
MAC = "52:54:00:00:01:01"
NONCE = "0123456789abcdef" * 2
WAITING = "imagegen.fleet=rack imagegen.node=n1"
ARMED = f"{WAITING} imagegen.nonce={NONCE}"
APPLETS = subprocess.check_output(["busybox", "--list"], text=True).split()
STAND_INS = {
    "mount": "", "umount": "", "sync": "", "pidof": "", "dmesg": "", "cpio": "", "modprobe": "", "imagegen-drivers": "",
    "imagegen-say": 'echo "$*" >> "$HOME/console"',
    "imagegen-fetch": 'touch install.cpio; cp "$HOME/prepare" .',
    "reboot": "kill $PPID",
    # Each pause of imagegen-follow runs the next line of `rounds`, and the one after the last ends it.
    "sleep": '[ "$1" = 10 ] || exit 0; cd; [ -s rounds ] || kill $PPID; eval "$(head -n 1 rounds)"; sed -i 1d rounds',
}


class GuestCase(unittest.TestCase):
    def setUp(self):
        self.path = pathlib.Path(tempfile.mkdtemp(prefix="guest."))
        self.addCleanup(shutil.rmtree, self.path)
        for folder in "Disks/DiskGuard", "Output/NetbootEmission":
            for script in (SOURCES / folder).glob("Resources/imagegen-*.sh"):
                self.write(f"bin/{script.stem}", script.read_text())
        for name, text in STAND_INS.items():
            self.write(f"bin/{name}", f"#!/bin/sh\n{text}\n")
        programs = dict.fromkeys(set(APPLETS) - set(STAND_INS), shutil.which("busybox"))
        for name, program in (programs | {"sh": "/bin/dash", "blkid": "/sbin/blkid", "wipefs": "/sbin/wipefs"}).items():
            (self.path / "bin" / name).symlink_to(program)
        self.write("node", "fleet rack\nnode n1\nsystem main\ndisk main /dev/vda S1 4194304\n")
        self.write("sys/block/vda/serial", "S1")
        self.write("sys/block/vda/size", "8192")
        self.write("dev/vda", "\0" * (4 << 20))
        self.write("run/mac", MAC)
        self.write("console", "")
        self.write("root/current/http/boot.ipxe", "set g ../../generation\necho IMAGEGEN-DISPATCH\n")
        self.write("status", "204")
        self.serve()

    def serve(self):
        """Reports get the status in the file `status`, and are logged unless that is a server's error."""
        path, log = self.path, []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                file = path / "root" / self.path[1:].partition("?")[0]
                status = 200 if file.is_file() else 404
                if self.path.startswith("/report/") and (status := int((path / "status").read_text())) < 500:
                    log.append(self.path)
                self.send_response_only(status)
                self.end_headers()
                if file.is_file():
                    self.wfile.write(file.read_bytes())

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.write("run/server", f"127.0.0.1:{server.server_port}")
        self.log = log

    def write(self, name, text):
        file = self.path / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def publish(self, words, node="n1", mac=MAC):
        for name in f"node/rack-{node}", "mac/" + mac.replace(":", "-"):
            self.write(f"root/generation/{name}.ipxe", f"kernel {words}\n")

    def sh(self, line, *words, status=0):
        places = {"RUN": "run", "NODE": "node", "SYS": "sys", "BLOCK": "sys/block", "DEVICES": "dev", "CMDLINE": "cmdline",
                  "INSTALL": "install"}
        environment = {f"IMAGEGEN_{key}": self.path / value for key, value in places.items()}
        environment |= {"PATH": self.path / "bin", "HOME": self.path, "IMAGEGEN_DISK_TEST": "-f"}
        done = subprocess.run(["/bin/dash", "-c", line, "sh", *words], cwd=self.path, env=environment, capture_output=True,
                              text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout.strip()

    def boot(self, words):
        self.publish(words)
        self.write("cmdline", f"kernel {words}\n")
        self.sh("imagegen-report")

    def follow(self, *rounds):
        """Returns what the console shows when the machine restarts, or after these rounds."""
        self.write("rounds", "".join(f"{line}\n" for line in rounds))
        return self.sh("imagegen-follow; cat console")

    def told(self):
        return [request.partition("?")[0].rpartition("/")[2] for request in self.log]
