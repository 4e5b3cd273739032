"""A real sshd in front of an office's root, with a wire that counts bytes and can be cut.

ssh starts it as inetd would, so it needs no port. It runs as the only user of a namespace.
"""

import subprocess

from office import REPOSITORY, OfficeCase

UNPACKED = REPOSITORY / ".build/sshd"


class ServerCase(OfficeCase):
    """The hosts `operator` and `ci` are the same server, with a key that may do all and one that may only publish."""

    @classmethod
    def setUpClass(cls):
        # Installed, the package would let people log in to this machine.
        subprocess.run([REPOSITORY / "scripts/lib/unpack", UNPACKED, "openssh-server", "libwrap0"], check=True)

    def setUp(self):
        super().setUp()
        office = self.office
        self.home = home = office.path / "server"
        self.operator, self.ci = f"pxe@operator:{office.root}", f"ci:{office.root}"
        office.write("server/passwd", f"pxe:*:1000:1000::{home}:/bin/sh\n")
        office.run("for key in host operator ci; do ssh-keygen -q -t ed25519 -N '' -f server/$key; done")
        self.restrict("--only publish --fleet rack")
        office.write("server/known_hosts", "* " + (home / "host.pub").read_text())
        office.write("server/sshd_config", f"""HostKey {home}/host
            AuthorizedKeysFile {home}/authorized_keys
            StrictModes no
            KexAlgorithms curve25519-sha256
            SetEnv PATH={home}/bin:/usr/bin:/bin\n""")
        office.write("server/ssh_config", f"""User pxe
            IdentityFile {home}/%h
            UserKnownHostsFile {home}/known_hosts
            BatchMode yes
            ProxyCommand {home}/wire\n""")
        office.script("server/bin/imagegen", f'exec flock --shared {home}/running {office.program} "$@"')
        office.script("server/sshd", f"""mount --bind passwd /etc/passwd
            export LD_PRELOAD= LD_LIBRARY_PATH=$(echo {UNPACKED}/usr/lib/*-linux-gnu)
            exec unshare --map-user 1000 --map-group 1000 {UNPACKED}/usr/sbin/sshd -i -f {home}/sshd_config -E {home}/log""")
        office.script("bin/ssh", f'exec /usr/bin/ssh -F {home}/ssh_config "$@"')
        self.wire()

    def authorize(self, line):
        self.office.write("server/authorized_keys", (self.home / "operator.pub").read_text() + line)

    def restrict(self, options):
        self.authorize(f'restrict,command="imagegen boot receive --to {self.office.root} {options}" '
                       + (self.home / "ci.pub").read_text())

    def wire(self, up="1T", down="1T"):
        """From now on, a connection breaks after so many bytes to the server, or from it."""
        self.office.script("server/wire", f"""cd {self.home}
            exec unshare --map-root-user --mount ./sshd < <(stdbuf -o0 head -c {up} | tee -a up) \\
              > >(exec stdbuf -o0 head -c {down} < <(tee -a down))""")
        for direction in "up", "down":
            self.office.write(f"server/{direction}", "")

    def traffic(self):
        """The bytes in each direction since `wire`, once the server's imagegen has ended."""
        self.office.run("flock server/running true")
        return {direction: (self.home / direction).stat().st_size for direction in ("up", "down")}
