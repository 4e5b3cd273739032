"""Makes small random hosts, whose cycles depend on what systemd and its generators add to the files.

A host has a few mounts, swaps, encrypted volumes, slices and drop-ins. Its services order themselves between these and
the units that systemd may relate them to, so one wrong implicit dependency changes the verdict. Every unit loads, and
every required unit exists, because systemd builds only an arbitrary part of a transaction otherwise.
"""

import random
from collections.abc import Sequence
from pathlib import PurePosixPath

from trees import JOB, UNITS, Tree, drop_in, escape, section, unit

DISK_TYPES = ["ext4", "ext4", "ext4", "xfs", "btrfs", "vfat", "f2fs", "auto"]
NETWORK_TYPES = [
    "afs", "ceph", "cifs", "davfs", "fuse.ceph", "fuse.davfs", "fuse.glusterfs", "fuse.sshfs", "gfs", "gfs2", "glusterfs",
    "lustre", "ncp", "ncpfs", "nfs", "nfs", "nfs", "nfs4", "nfs4", "ocfs2", "orangefs", "pvfs2", "smb3", "smbfs", "sshfs",
]
# Several of these use a network, although systemd does not count them as network file systems.
OTHER_TYPES = ["9p", "9p", "virtiofs", "fuse", "fuse.rclone", "fuse.s3fs", "overlay", "ramfs", "hugetlbfs", "tmpfs", "tmpfs"]
PLACES = [
    "/srv", "/srv/data", "/srv/data/cache", "/srv/my-data", "/srv/old disk", "/home", "/var", "/var/lib", "/var/log",
    "/var/tmp", "/tmp", "/run/media", "/usr/local", "/etc/keys", "/device", "/system",
]
SPECIAL_PLACES = ["/usr", "/etc", "/dev/pages", "/proc/fs/nfsd", "/sys/fs/resctrl", "/run/initramfs/live", "/run/nextroot"]
# systemd refuses a mount unit for these, and the generator skips their lines.
API_PLACES = ["/proc", "/sys", "/run", "/dev/shm", "/dev/pts", "/proc/sys", "/sys/fs/cgroup/extra", "/run/host/share"]
PLAIN_SERVICE = "job0.service"
SLICES = ["work.slice", "work-batch.slice", "work-batch-low.slice", "system-work.slice"]
TARGETS = [
    "basic.target", "cryptsetup.target", "local-fs-pre.target", "local-fs.target", "network-online.target", "network.target",
    "remote-fs-pre.target", "remote-fs.target", "swap.target", "sysinit.target", "systemd-remount-fs.service",
    "systemd-tmpfiles-setup.service",
]
# Instances of systemd's templates, each with units that it is ordered against, or would be with default dependencies.
INSTANCES = {
    "getty@tty1.service": ["getty.target", "getty-pre.target", "systemd-user-sessions.service"],
    "getty@tty5.service": ["getty.target", "getty-pre.target", "systemd-user-sessions.service"],
    "serial-getty@ttyS0.service": ["getty.target", "systemd-user-sessions.service", "dev-ttyS0.device"],
    "user@1000.service": ["user-runtime-dir@1000.service", "systemd-user-sessions.service", "user.slice"],
    "modprobe@fuse.service": ["sysinit.target", "basic.target", "system-modprobe.slice"],
    "modprobe@tun.service": ["sysinit.target", "basic.target"],
    "systemd-fsck@dev-vdz.service": ["local-fs-pre.target", "local-fs.target", "systemd-fsck-root.service"],
}


class RandomHost:
    def __init__(self, seed: int):
        self.random = random.Random(seed)
        self.tree: Tree = {}
        self.fstab: list[str] = []
        self.crypttab: list[str] = []
        self.probes = [f"job{number}.service" for number in range(1, self.random.choice([1, 1, 2]) + 1)]
        # A unit that waits for a probe often closes a cycle of written lines, which says nothing about implicit ones.
        self.services = [PLAIN_SERVICE] * 8 + self.probes
        self.free_places = self.random.sample(PLACES, len(PLACES))
        self.places: list[str] = []
        self.unused_volumes: list[str] = []
        self.slices: list[str] = []
        self.device_count = 0
        # Each unit under test, with the units that systemd may order it against.
        self.neighbours: dict[str, list[str]] = {}

    def build(self) -> Tree:
        if self.chance(0.25):
            self.add_volume()
        parts = {self.add_mount: 12, self.add_swap: 3, self.add_instance: 3, self.add_slices: 1.5, self.add_volume: 1}
        for add in self.random.choices(list(parts), list(parts.values()), k=self.random.randint(1, 3)):
            add()
        self.add_service(PLAIN_SERVICE, [])
        for name in self.probes:
            self.add_probe(name)
        if self.fstab and self.chance(0.4):
            options = self.some({"x-systemd.growfs": 0.2, "usrquota": 0.1, "nofail": 0.1, "noauto": 0.1, "_netdev": 0.05})
            self.fstab.insert(0, f"/dev/vda1 / ext4 {','.join(options) or 'defaults'} 0 {self.random.randint(0, 1)}")
        for name, lines in (("etc/fstab", self.fstab), ("etc/crypttab", self.crypttab)):
            if lines:
                self.tree[name] = "".join(f"{line}\n" for line in lines)
        return self.tree

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def pick(self, choices: Sequence[str]) -> str:
        return self.random.choice(choices)

    def some(self, probabilities: dict[str, float]) -> list[str]:
        return [choice for choice, probability in probabilities.items() if self.chance(probability)]

    def path(self, name: str) -> str:
        """Returns a path without spaces, which is usually below one of the host's mounts."""
        places = [place for place in self.places if " " not in place]
        return f"{self.pick(places if places and self.chance(0.85) else ['/opt', '/var/lib', '/srv'])}/{name}"

    def mounts_above(self, path: str) -> list[str]:
        return [f"{escape(place)}.mount" for place in self.places if PurePosixPath(path).is_relative_to(place)]

    def device(self, allows_tags: bool) -> tuple[str, str]:
        """Returns an unused device, both as it is written and as a path."""
        if self.unused_volumes and self.chance(0.8):
            path = f"/dev/mapper/{self.unused_volumes.pop()}"
            return path, path
        self.device_count += 1
        tag = self.pick(["UUID", "LABEL", "PARTUUID", "PARTLABEL", "", "", "", ""])
        if not tag:
            path = f"{self.pick(['/dev/vdb', '/dev/mapper/vg-data', '/dev/md/'])}{self.device_count}"
            return path, path
        value = f"0a1b-{self.device_count}"
        path = f"/dev/disk/by-{tag.lower()}/{value}"
        return f"{tag}={value}" if allows_tags else path, path

    def device_neighbours(self, path: str) -> list[str]:
        if not path.startswith("/dev/"):
            return self.mounts_above(path)
        volumes = [name for name in self.neighbours if name.startswith("systemd-cryptsetup@")]
        return [f"{escape(path)}.device", f"blockdev@{escape(path)}.target", *volumes]

    def dependencies(self) -> list[str]:
        """Returns lines for the [Unit] section of a unit under test."""
        service = self.pick(self.services)
        return self.some({
            f"After={service}": 0.15, f"Before={self.pick([service, *TARGETS])}": 0.06, f"Wants={service}": 0.1,
            "Wants=network-online.target\nAfter=network-online.target": 0.05, "DefaultDependencies=no": 0.1,
        })

    def dependency_options(self) -> list[str]:
        def other() -> str:
            places = [place for place in self.places if " " not in place]
            return self.pick(places if places and self.chance(0.25) else self.services)

        starters = [PLAIN_SERVICE, *self.probes, "multi-user.target", "local-fs.target", "sysinit.target"]
        return self.some({
            f"x-systemd.requires={self.pick(self.services)}": 0.06,
            f"x-systemd.wants={other()}": 0.06,
            f"x-systemd.after={other()}": 0.06,
            f"x-systemd.before={other()}": 0.07,
            f"x-systemd.requires-mounts-for={self.path('file')}": 0.06,
            f"x-systemd.wants-mounts-for={self.path('file')}": 0.06,
            f"x-systemd.wanted-by={self.pick(starters)}": 0.08,
            f"x-systemd.required-by={self.pick(starters)}": 0.05,
        })

    def maybe_add_drop_in(self, name: str, probability: float) -> None:
        """Adds a drop-in for a unit, or for its template."""
        if not self.chance(probability):
            return
        if "@" in name and self.chance(0.5):
            name = f"{name.partition('@')[0]}@.service"
        harmless = "[Service]\nTimeoutSec=30min\n" if name.endswith(".service") else "[Unit]\nJobTimeoutSec=30min\n"
        lines = self.dependencies()
        self.tree |= drop_in(name, section("Unit", *lines) if lines else harmless)

    def mount_source(self, is_in_fstab: bool) -> tuple[str, str, str, list[str]]:
        """Returns a source as it is written and as a path, its type, and the options that go with it."""
        kind = self.pick(["disk", "disk", "disk", "network", "network", "other", "other", "bind", "loop"])
        if kind == "disk":
            options = self.some({"usrquota": 0.1, "quota": 0.03, "prjquota": 0.03, "x-systemd.device-bound": 0.05})
            return *self.device(is_in_fstab), self.pick(DISK_TYPES), options
        if kind == "network":
            source = self.path("export") if self.chance(0.2) else "files.example:/share"
            return source, source, self.pick(NETWORK_TYPES), self.some({"bg": 0.25, "fg": 0.05})
        if kind == "other":
            file_system = self.pick(OTHER_TYPES)
            return file_system, file_system, file_system, []
        source = self.path("source")
        if kind == "loop":
            return source, source, "ext4", self.some({"loop": 0.7})
        return source, source, self.pick(["none", "none", "none", "bind"]), [self.pick(["bind", "rbind"])]

    def add_mount(self) -> None:
        is_in_fstab = self.chance(0.6)
        source, source_path, file_system, options = self.mount_source(is_in_fstab)
        special = [place for place in SPECIAL_PLACES + (API_PLACES if is_in_fstab else []) if place not in self.places]
        nested = [place for place in self.free_places if self.mounts_above(place)]
        place = self.pick(special if self.chance(0.2) else nested if nested and self.chance(0.6) else self.free_places)
        options += self.some({"nofail": 0.25, "noauto": 0.1, "_netdev": 0.17, "x-initrd.mount": 0.06, "fail": 0.02})
        name = f"{escape(place)}.mount"
        is_remote = file_system in NETWORK_TYPES or "_netdev" in options or file_system == "9p"
        neighbours = [
            "local-fs-pre.target", "local-fs.target", *self.mounts_above(place), *self.device_neighbours(source_path),
            *(["remote-fs-pre.target", "remote-fs.target", "network.target", "network-online.target"] if is_remote else []),
            *(["swap.target"] * 2 if file_system == "tmpfs" else []),
        ]
        if any("quota" in option for option in options):
            neighbours += ["systemd-quotacheck.service", "quotaon.service", f"quotaon@{escape(place)}.service"]
        has_automount = self.chance(0.15)
        if is_in_fstab:
            options += self.dependency_options() + (["x-systemd.automount"] if has_automount else [])
            neighbours += self.add_mount_line(source, source_path, place, file_system, options)
            self.maybe_add_drop_in(name, 0.15)
        else:
            self.add_mount_unit(source, place, file_system, options, has_automount)
        self.neighbours[name] = neighbours
        if has_automount:
            self.neighbours[f"{escape(place)}.automount"] = [name, *neighbours]
        self.places.append(place)
        self.free_places = [free for free in self.free_places if free != place]

    def add_mount_line(self, source: str, source_path: str, place: str, file_system: str, options: list[str]) -> list[str]:
        """Adds a line to fstab, and returns the services that it may give rise to."""
        helpers = []
        pass_number = 2 if file_system in DISK_TYPES and self.chance(0.5) else 0
        if source_path.startswith("/dev/") and file_system in DISK_TYPES:
            if pass_number:
                helpers.append(f"systemd-fsck@{escape(source_path)}.service")
                self.maybe_add_drop_in(helpers[-1], 0.3)
            if file_system != "auto" and not source_path.endswith("/source") and self.chance(0.15):
                options = [*options, "x-systemd.makefs"]
                helpers.append(f"systemd-makefs@{escape(source_path)}.service")
            if self.chance(0.15):
                options = [*options, "x-systemd.growfs"]
                helpers.append(f"systemd-growfs@{escape(place)}.service")
        written_place = place.replace(" ", r"\040") + ("/" if self.chance(0.05) else "")
        self.fstab.append(f"{source} {written_place} {file_system} {','.join(options) or 'defaults'} 0 {pass_number}")
        return helpers * 2

    def add_mount_unit(self, source: str, place: str, file_system: str, options: list[str], has_automount: bool) -> None:
        settings = [f"What={source}", f"Where={place}", f"Type={file_system}"]
        body = section("Mount", *settings, *([f"Options={','.join(options)}"] if options else []))
        target = self.pick(["multi-user.target", "multi-user.target", "local-fs.target", "remote-fs.target"])
        starter = None if has_automount else target
        self.tree |= unit(f"{escape(place)}.mount", *self.dependencies(), body=body, wanted_by=starter)
        if has_automount:
            body = section("Automount", f"Where={place}")
            self.tree |= unit(f"{escape(place)}.automount", *self.dependencies(), body=body, wanted_by=target)

    def add_swap(self) -> None:
        is_in_fstab = self.chance(0.5)
        if self.chance(0.5):
            source, path = self.device(is_in_fstab)
        else:
            source = path = self.path(f"swap{len(self.neighbours)}")
        name = f"{escape(path)}.swap"
        neighbours = ["swap.target", "sysinit.target", "systemd-remount-fs.service", *self.device_neighbours(path) * 2]
        options = self.some({"nofail": 0.25, "noauto": 0.15, "_netdev": 0.1})
        if is_in_fstab:
            options += self.dependency_options()
            if path.startswith("/dev/") and self.chance(0.2):
                options.append("x-systemd.makefs")
                neighbours.append(f"systemd-mkswap@{escape(path)}.service")
            self.fstab.append(f"{source} {self.pick(['none', 'swap'])} swap {','.join(options) or 'sw'} 0 0")
            self.maybe_add_drop_in(name, 0.2)
        else:
            body = section("Swap", f"What={path}", *([f"Options={','.join(options)}"] if options else []))
            target = self.pick(["swap.target", "multi-user.target"])
            self.tree |= unit(name, *self.dependencies(), body=body, wanted_by=target)
        self.neighbours[name] = neighbours

    def add_volume(self) -> None:
        """Adds a line to crypttab. A later mount or swap may use the volume, or hold its key."""
        volume = self.pick(["vault", "luks-disk"]) + str(len(self.crypttab))
        image = self.path("volume.img")
        source, path = (image, image) if self.chance(0.15) else self.device(allows_tags=True)
        key_file = self.path("volume.key")
        key = self.pick(["none", "-", "/dev/urandom", "/dev/vdk", "/volume.key:LABEL=keys", key_file, key_file, key_file])
        header = self.pick([self.path("volume.header"), "/dev/vdh", "/volume.header:LABEL=headers"])
        options = self.some({
            "nofail": 0.25, "noauto": 0.2, "_netdev": 0.2, "x-initrd.attach": 0.1, f"header={header}": 0.15,
            "keyfile-timeout=10s": 0.1, self.pick(["swap", "tmp"]): 0.15,
        })
        self.crypttab.append(f"{volume} {source} {key} {','.join(options) or 'luks'}")
        name = f"systemd-cryptsetup@{escape(volume)}.service"
        self.neighbours[name] = [
            "cryptsetup-pre.target", "cryptsetup.target", "remote-cryptsetup.target", "remote-fs-pre.target",
            "systemd-random-seed.service", "local-fs.target", *self.device_neighbours(path), *self.mounts_above(key_file),
        ]
        self.unused_volumes.append(volume)
        self.maybe_add_drop_in(name, 0.3)
        if "_netdev" in options and self.chance(0.6):
            target = "remote-cryptsetup.target"
            self.tree[f"{UNITS}/multi-user.target.wants/{target}"] = f"-> /usr/lib/systemd/system/{target}"

    def add_instance(self) -> None:
        name = self.pick(list(INSTANCES))
        self.neighbours[name] = INSTANCES[name]
        self.maybe_add_drop_in(name, 0.9)

    def add_slices(self) -> None:
        self.slices = SLICES
        for name in self.random.sample(SLICES, 2):
            self.tree |= unit(name, *self.dependencies(), body="[Slice]\nCPUWeight=50\n", wanted_by=None)
            self.neighbours[name] = [PLAIN_SERVICE, *self.probes, *SLICES]

    def add_probe(self, name: str) -> None:
        """Adds an early service between a unit under test and one of its neighbours, or an ordinary one next to it."""
        subject = self.pick(list(self.neighbours))
        other = self.pick(self.neighbours[subject] if self.chance(0.85) else [*TARGETS, *self.neighbours])
        pair = self.random.sample([subject, other], 2)
        if self.chance(0.85):
            lines = ["DefaultDependencies=no", *self.ordering(name, after=pair[0], before=pair[1])]
        else:
            lines = self.ordering(name, **{self.pick(["after", "before"]): subject})
        self.add_service(name, lines)

    def add_service(self, name: str, lines: list[str]) -> None:
        mounts = self.some({f"RequiresMountsFor={self.path('file')}": 0.08, f"WantsMountsFor={self.path('file')}": 0.04})
        settings = self.some({
            "PrivateTmp=yes": 0.04, "StateDirectory=job": 0.04, "LogsDirectory=job": 0.02, "RuntimeDirectory=job": 0.03,
            "DynamicUser=yes": 0.03, f"WorkingDirectory={self.pick(['', '-'])}{self.path('work')}": 0.08,
        })
        if self.slices and self.chance(0.7):
            settings.append(f"Slice={self.pick(self.slices)}")
        target = self.pick(["multi-user.target"] * 4 + (["sysinit.target"] if "DefaultDependencies=no" in lines else []))
        self.tree |= unit(name, *lines, *mounts, body=JOB + "".join(f"{line}\n" for line in settings), wanted_by=target)

    def ordering(self, service: str, **others: str) -> list[str]:
        """Returns the lines that order a service `after` and `before` other units, and usually start these."""
        lines = []
        for direction, other in others.items():
            if other != service:
                lines += [f"{direction.capitalize()}={other}", *self.some({f"Wants={other}": 0.75})]
        return lines


def random_host(seed: int) -> Tree:
    return RandomHost(seed).build()
