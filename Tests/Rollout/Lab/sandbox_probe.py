"""sandbox_probe.py ATTEMPT [ARGUMENT]: tries one thing that a sandbox may forbid, and logs the result. It changes nothing in the kernel."""

import ctypes
import errno
import grp
import mmap
import os
import pathlib
import shutil
import socket
import subprocess
import sys

LIBC = ctypes.CDLL(None, use_errno=True)
CAPABILITIES = ("CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE "
                "NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN "
                "SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE "
                "MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF")


def checked(result):
    if result < 0:
        raise OSError(ctypes.get_errno(), "")
    return True


def status(field):
    return pathlib.Path("/proc/self/status").read_text().split(f"\n{field}:")[1].split()[0]


def scratch_file(content=b""):
    path = pathlib.Path(os.environ["STATE_DIRECTORY"], "scratch")
    path.write_bytes(content)
    return path


def has_capability(name, field="CapEff"):
    return bool(int(status(field), 16) >> CAPABILITIES.split().index(name.removeprefix("CAP_")) & 1)


def shares_namespace(kind):
    return str(pathlib.Path(f"/proc/self/ns/{kind}").readlink()) in pathlib.Path("/etc/host-namespaces").read_text().split()


def has_no_mount(path):
    return all(line.split()[4] != path for line in pathlib.Path("/proc/self/mountinfo").read_text().splitlines())


def write(directory):
    pathlib.Path(directory, "written-by-" + os.environ["STATE_DIRECTORY"].split("/")[3]).touch()
    return pathlib.Path(directory, "on-host").exists()


def give_away():
    """A dynamic user's state may be mounted with a mapping that has no other owner."""
    pathlib.Path("/tmp/gift").touch()
    return os.chown("/tmp/gift", 1, 1) is None


def execute_state():
    path = scratch_file()
    shutil.copy("/bin/true", path)
    return subprocess.call([path]) == 0


def call_as_i386():
    """Calls getpid with `int 0x80`, from a file so that no memory is both writable and executable."""
    path = pathlib.Path("/tmp/code")
    path.write_bytes(bytes.fromhex("b814000000cd80c3"))
    LIBC.mmap.restype = ctypes.c_void_p
    address = LIBC.mmap(None, 8, mmap.PROT_READ | mmap.PROT_EXEC, mmap.MAP_PRIVATE, os.open(path, os.O_RDONLY), 0)
    return ctypes.CFUNCTYPE(ctypes.c_int)(address)() == os.getpid()


def set_realtime():
    """The kernel refuses the priority as invalid, unless a filter has refused the policy before."""
    return LIBC.sched_setscheduler(0, os.SCHED_FIFO, ctypes.byref(ctypes.c_int(1000))) < 0 and ctypes.get_errno() == errno.EINVAL


def own_cgroup():
    return pathlib.Path("/sys/fs/cgroup" + pathlib.Path("/proc/self/cgroup").read_text().split("::")[1].strip())


ATTEMPTS = {
    "bounded": lambda name: has_capability(name, "CapBnd"),
    "capable": lambda name: has_capability(name) and shares_namespace("user"),
    "cgroup": lambda: own_cgroup().stat().st_uid == os.getuid(),
    "chown": lambda: os.chown(scratch_file(), -1, -1) is None,
    "chroot": lambda: os.chroot("/usr") is None,
    "clock": lambda: checked(LIBC.adjtimex(ctypes.create_string_buffer(512))),
    "execute": execute_state,
    "exists": lambda path: pathlib.Path(path).stat() is not None,
    "generate-code": lambda: mmap.mmap(-1, 1, prot=mmap.PROT_WRITE | mmap.PROT_EXEC) is not None,
    "give-away": give_away,
    "group": lambda name: grp.getgrnam(name).gr_gid in os.getgroups(),
    "home": lambda: os.environ.get("HOME"),
    "i386": call_as_i386,
    "make-cgroup": lambda: (own_cgroup() / "child").mkdir() is None,
    "namespace": shares_namespace,
    "new-privileges": lambda: status("NoNewPrivs") == "0",
    "nice": lambda: os.setpriority(os.PRIO_PROCESS, 0, 1) is None,
    "no-mount": has_no_mount,
    "open": lambda path: os.open(path, os.O_RDWR) > 0,
    "personality": lambda: checked(LIBC.personality(8)),
    "realtime": set_realtime,
    "set-group": lambda: os.setgroups([1]) is None,
    "set-user": lambda: os.setuid(1) is None,
    "setuid-file": lambda: scratch_file().chmod(0o4755) is None,
    "share-memory": lambda: pathlib.Path("/dev/shm", os.environ["STATE_DIRECTORY"].split("/")[3]).touch() is None,
    "socket": lambda family: socket.socket(getattr(socket, family), socket.SOCK_DGRAM) is not None,
    "umask": lambda: f"{os.umask(0):04o}",
    "unshare": lambda: checked(LIBC.unshare(0x10000000)),
    "write": write,
}

if __name__ == "__main__":
    if os.fork() == 0:
        try:
            print("result:", ATTEMPTS[sys.argv[1]](*sys.argv[2:]))
        except OSError as error:
            print("result:", errno.errorcode[error.errno])
    elif os.WIFSIGNALED(os.wait()[1]):
        print("result: killed")
