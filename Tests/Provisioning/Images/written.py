"""Images as the real programs read them. They need a root file system, so Tests/VM/disk-image runs these tests, as root."""

import os
import pathlib
import pty
import re
import shlex
import shutil
import signal
import stat
import subprocess
import time
import unittest

from project import KEY, PROGRAMS, Project, ProjectCase, tool

INSTALLER = PROGRAMS / "imagegen-install"
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache")) / "imagegen"
NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
SPREAD = """layout: single-ext4, swap: 256MiB, tmpfs: {/tmp: 64MiB},
  volumes: {root: 2GiB, usr: {size: 2GiB, mount: /usr}, var: {size: rest, mount: /var}},
  disks: {logs: {device: /dev/disk/by-id/virtio-logs, serial: logs, size: 1GiB,
    volumes: {journal: {size: rest, mount: /var/log/journal}}}}"""


def table(image) -> list[tuple[int, int, str, str]]:
    rows = [line.split() for line in tool("sgdisk", "--print", image).splitlines() if re.match(r" +\d+ ", line)]
    return [(int(row[1]), int(row[2]), row[5], row[6]) for row in rows]


def volume(image, number: int) -> str:
    return f"{image}?offset={table(image)[number - 1][0] * 512}"


def read(device: str, path: str) -> str:
    return tool("debugfs", "-R", f"cat {path}", device)


def listing(device: str, place: str) -> dict[str, tuple[str, str]]:
    """Mode and owner by path."""
    found, waiting = {}, ["/"]
    while waiting:
        text = tool("debugfs", "-f", "-", device, input="".join(f'ls -p "{path}"\n' for path in waiting))
        waiting = []
        for line in text.splitlines():
            if line.startswith("debugfs: "):
                directory = line.split('"')[1].rstrip("/")
            elif line:
                _, inode, mode, uid, gid, name = line.split("/")[:6]
                if inode == "0" or name in ("..", "lost+found"):
                    continue
                path = directory if name == "." else f"{directory}/{name}"
                found[place + path] = (stat.filemode(int(mode, 8)), f"{uid}/{gid}")
                if name != "." and stat.S_ISDIR(int(mode, 8)):
                    waiting.append(path)
    return found


class Spread(unittest.TestCase):
    """One node with several partitions and two disks, written by root and by an ordinary user."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.project = project = Project(cls.addClassCleanup)
        cls.path = project.path
        project.node(SPREAD)
        project.run("secrets", "shop")
        cls.answer = project.json("image", "web1", "--format", "raw")
        cls.first, cls.second = (pathlib.Path(image["path"]) for image in cls.answer["images"])
        cls.volumes = {"": volume(cls.first, 3), "/usr": volume(cls.first, 4), "/var": volume(cls.first, 5),
                       "/var/log/journal": volume(cls.second, 1)}
        packages = read(cls.volumes["/var"], "/lib/dpkg/status")
        # Several recipes may come to the same packages.
        cls.roots = [root for root in CACHE.glob("*/root.squashfs")
                     if tool("unsquashfs", "-cat", root, "var/lib/dpkg/status") == packages]

    def test_the_tables_are_those_of_the_plan_and_a_build_leaves_the_images_alone(self) -> None:
        self.project.run("build", "web1")
        self.project.run("build", "web1")
        self.assertIn("`imagegen image NODE`", (self.path / "out/shop/RUNBOOK.md").read_text())
        plan = tool("jq", "-r", r'.storage.disks[].partitions[] | "\(.first) \(.last) \(.type) \(.label)"',
                    self.path / "out/shop/web1/disks.json")
        *planned, added = table(self.first)
        self.assertEqual([" ".join(map(str, row)) for row in planned + table(self.second)], plan.splitlines())
        self.assertEqual(added[:3], (34, 2039, "EF02"))
        self.assertEqual((self.first.stat().st_size, self.second.stat().st_size), (8 << 30, 1 << 30))

    def test_fstab_names_the_file_systems_and_they_are_clean(self) -> None:
        def uuid(image, number: int) -> str:
            offset = table(image)[number - 1][0] * 512
            return "UUID=" + tool("blkid", "--probe", f"--offset={offset}", "-o", "value", "-s", "UUID", image).strip()

        self.assertEqual([line.split()[:3] for line in read(self.volumes[""], "/etc/fstab").splitlines()], [
            [uuid(self.first, 3), "/", "ext4"], [uuid(self.first, 1), "/boot/efi", "vfat"], ["tmpfs", "/tmp", "tmpfs"],
            [uuid(self.first, 4), "/usr", "ext4"], [uuid(self.first, 5), "/var", "ext4"],
            [uuid(self.second, 1), "/var/log/journal", "ext4"], [uuid(self.first, 2), "none", "swap"]])
        for device in self.volumes.values():
            tool("e2fsck", "-f", "-n", device)

    def test_every_file_of_debian_is_on_its_partition_with_its_owner_and_mode(self) -> None:
        found = {}
        for place, device in self.volumes.items():
            own = listing(device, place)
            self.assertLessEqual(own.keys() & found.keys(), {place})
            found |= own
        wanted = {}
        for line in tool("unsquashfs", "-lln", self.roots[0]).splitlines():
            path = line.partition(" squashfs-root")[2].split(" -> ")[0]
            if path and not path.startswith("/dev/"):
                wanted[path] = tuple(line.split()[:2])
        self.assertEqual(wanted["/usr/bin/sudo"], ("-rwsr-xr-x", "0/0"))
        self.assertEqual({path: found.get(path) for path in wanted if found.get(path) != wanted[path]}, {})
        self.assertEqual({owner for path, (_, owner) in found.items() if path not in wanted}, {"0/0"})
        self.assertEqual(found[""], ("drwxr-xr-x", "0/0"))

    def test_it_has_the_node_and_its_signed_release_but_no_secret(self) -> None:
        tree = self.path / "tree"
        for place in "", "/var":
            pathlib.Path(f"{tree}{place}").mkdir(exist_ok=True)
            tool("debugfs", "-R", f"rdump / {tree}{place}", self.volumes[place])
        self.assertEqual((tree / "etc/hostname").read_text(), "web1\n")
        self.assertEqual((tree / "etc/machine-id").read_text(), "")
        self.assertEqual(list(tree.glob("etc/ssh/ssh_host_*")) + list(tree.glob("var/lib/systemd/random-seed")), [])
        self.assertEqual({line.split(":")[1].strip("!*") for line in (tree / "etc/shadow").read_text().splitlines()}, {""})
        self.assertEqual(subprocess.run(["grep", "-r", "-l", "-e", "-BEGIN .*PRIVATE KEY-", tree], check=False).returncode, 1)
        self.assertIn(KEY, (tree / "var/lib/imagegen-os/first-boot").read_text())
        self.assertIn("Package: qemu-guest-agent\n", (tree / "var/lib/dpkg/status").read_text())
        tool(INSTALLER, "verify", tree / "var/lib/imagegen-os/bundle.tar", "--root", tree)
        self.assertTrue(self.answer["hasRelease"])

    def test_each_disk_is_marked_as_the_nodes(self) -> None:
        for image, role in (self.first, b""), (self.second, b"IMAGEGEN-ROLE logs\n"):
            with image.open("rb") as disk:
                disk.seek(255 * 4096)
                self.assertEqual(disk.read(4096).rstrip(b"\0"), b"IMAGEGEN-OWNER shop/web1\nIMAGEGEN-STATE installed\n" + role)

    def test_it_gets_security_updates_and_can_be_repaired_at_either_console(self) -> None:
        self.assertEqual([line.split()[2:] for line in read(self.volumes[""], "/etc/apt/sources.list").splitlines()],
                         [[suite, "main", "non-free-firmware"] for suite in ("trixie", "trixie-updates", "trixie-security")])
        packages = read(self.volumes["/var"], "/lib/dpkg/status")
        for name in "iputils-ping", "logrotate", "nano":
            self.assertIn(f"Package: {name}\n", packages)
        menu = tool("mtype", "-i", f"{self.first}@@{table(self.first)[0][0] * 512}", "::/grub/grub.cfg")
        self.assertIn("terminal_output console serial", menu)
        tool("grub-script-check", input=menu)

    def test_grub_follows_its_usual_settings_and_names_those_without_effect(self) -> None:
        top = self.path / "system"
        files = {"var/lib/imagegen-os/loader": "", "var/lib/imagegen-os/esps": "/esp\n", "boot/vmlinuz-6": "", "boot/initrd.img-6": "",
                 "usr/lib/grub/x86_64-efi-signed/grubx64.efi.signed": "", "usr/lib/shim/shimx64.efi.signed": "",
                 "usr/lib/shim/mmx64.efi.signed": "",
                 "etc/default/grub.d/own.cfg": 'GRUB_CMDLINE_LINUX_DEFAULT="$GRUB_CMDLINE_LINUX_DEFAULT quiet"\n'
                                               "GRUB_TERMINAL=console\nGRUB_DEFAULT=1\nGRUB_DISTRIBUTOR=\"it's\"\nGRUB_THEME=/a\n"}
        files |= {path: read(self.volumes[""], f"/{path}") for path in ("etc/fstab", "etc/default/grub")}
        files["var/lib/imagegen-os/order"] = read(self.volumes["/var"], "/lib/imagegen-os/order")
        for path, text in files.items():
            (top / path).parent.mkdir(parents=True, exist_ok=True)
            (top / path).write_text(text)
        script = read(self.volumes["/usr"], "/local/sbin/imagegen-update-boot")
        said = tool("bash", "-c", f"exec 2>&1\n{script}", "-", "--unpacked", top)
        self.assertEqual(re.findall(r"warning: (\S+)", said), ["GRUB_THEME=/a"])
        menu = (top / "esp/grub/grub.cfg").read_text()
        self.assertIn("console=tty0  quiet\n", menu)
        self.assertIn("terminal_output console\nset timeout=2\nset timeout_style=menu\nset default='1'\n", menu)
        tool("grub-script-check", input=menu)

    def test_the_cache_drops_the_roots_that_were_used_longest_ago(self) -> None:
        cache = self.path / "cache/imagegen"
        for root in self.roots:
            shutil.copytree(root.parent, cache / root.parent.name)
        for name, used in ("of-0.2.0", None), ("older", 1), ("old", 2), ("in-use", int(time.time())):
            (cache / name).mkdir()
            tool("truncate", "--size=1500M", cache / name / "root.squashfs")
            if used:
                (cache / name / "used").write_text(f"{used}\n")
        (cache / "kernel").mkdir()
        self.project.run("image", "web1", "--to", "cached.raw", before=["env", f"XDG_CACHE_HOME={cache.parent}"])
        self.assertEqual({path.name for path in cache.iterdir()} - {root.parent.name for root in self.roots}, {"in-use", "kernel", "old"})

    def test_an_ordinary_user_gets_the_same_bytes_as_qcow2_under_any_name(self) -> None:
        user = Project(self.addCleanup)
        user.node(SPREAD)
        shutil.copytree(self.path / "secrets", user.path / "secrets")
        (user.path / "cache/imagegen").mkdir(parents=True)
        for root in self.roots:
            shutil.copytree(root.parent, user.path / "cache/imagegen" / root.parent.name)
        shutil.copy(PROGRAMS / "imagegen", user.path)
        shutil.copy(INSTALLER, user.path / "imagegen-install")
        tool("chown", "-R", "65534:65534", user.path)
        user.environment |= {"XDG_CACHE_HOME": str(user.path / "cache"), "HOME": str(user.path), "TZ": "Asia/Tokyo",
                             "PATH": "/usr/bin:/bin"}
        name = "it's a $(disk)?@@1.img"
        output, _ = user.run("image", "web1", "--to", name, before=NOBODY, program=user.path / "imagegen", umask=0o077)
        tool("qemu-img", "compare", "-f", "raw", "-F", "qcow2", self.first, user.path / name)
        tool("qemu-img", "compare", "-f", "raw", "-F", "qcow2", self.second, user.path / name.replace(".", ".logs."))
        self.assertEqual(os.listdir(user.path / "tmp"), [])

        script = 'pvesh() { echo 100; }; qm() { printf "%s\\n" "$@"; }; virt-install() { qm "$@"; }\n' + output
        words = tool("bash", "-e", "-c", script).splitlines()
        self.assertEqual(words[:2], ["create", "100"])
        self.assertIn(f"local-lvm:0,import-from={user.path / name},serial=disk1,discard=on", words)
        self.assertIn("virtio=52:54:00:00:01:01,bridge=vmbr0", words)
        self.assertEqual(shlex.split(words[words.index("--disk") + 1]),
                         [f"path={user.path / name},format=qcow2,bus=virtio,serial=disk1"])
        self.assertIn("IMAGEGEN-HOSTKEY web1=", output)


class Layouts(ProjectCase):
    def test_a_bios_layout_of_ones_own_gets_an_esp_before_its_last_partition(self) -> None:
        self.project.node("""layout: custom, firmware: bios, partitions: {
          bios: {size: 1MiB, type: bios}, boot: {size: 512MiB, format: ext4, mount: /boot, mkfs: [-L, kernels]},
          swap: {size: 64MiB, swap: {encrypt: true}}, stick: {size: 64MiB, format: vfat, mount: /srv/stick},
          root: {size: rest, format: ext4, mount: /}}""")
        answer = self.project.json("image", "web1", "--to", "a.raw")
        self.assertEqual(([one["code"] for one in answer["diagnostics"]], answer["hasRelease"]), (["NB047"], False))
        image = self.path / "a.raw"
        rows = table(image)
        self.assertEqual([row[2] for row in rows], ["EF02", "8300", "8200", "8300", "EF00", "8300"])
        self.assertEqual(tool("e2label", volume(image, 2)), "kernels\n")
        esp = tool("mdir", "-/", "-b", "-i", f"{image}@@{rows[4][0] * 512}")
        self.assertIn("/EFI/BOOT/BOOTX64.EFI", esp)
        self.assertIn("/EFI/BOOT/mmx64.efi", esp)
        swap = re.search(r"unique GUID: (\S+)", tool("sgdisk", "--info=3", image))[1].lower()
        self.assertIn(f" PARTUUID={swap} /dev/urandom ", read(volume(image, 6), "/etc/crypttab"))

    def test_a_mount_point_behind_a_link_does_not_lead_to_the_host(self) -> None:
        self.project.node("layout: single-ext4, volumes: {root: 4GiB, data: {size: rest, mount: /var/lock/images}}")
        self.assertIn("in the way of the mount point /var/lock/images", self.project.run("image", "web1", status=1)[1])

    def test_a_partition_that_is_too_small_is_named(self) -> None:
        self.project.node("layout: single-ext4, volumes: {root: rest, usr: {size: 128MiB, mount: /usr}}")
        self.assertIn("/usr has 128MiB, which is too little", self.project.run("image", "web1", status=1)[1])
        self.assertEqual(os.listdir(self.path / "out/.images/shop"), [])


class Replacing(ProjectCase):
    def end_while_writing(self, number: int) -> int:
        """Only a terminal gets progress."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        # The run stands still until it gets the signal.
        (self.path / "bin").mkdir(exist_ok=True)
        (self.path / "bin/unsquashfs").write_text("#!/bin/sh\necho 'I: held' >&2\nexec sleep infinity\n")
        (self.path / "bin/unsquashfs").chmod(0o755)
        path = f"PATH={self.path}/bin:{os.environ['PATH']}"
        process = self.project.start("image", "web1", "--to", "images/a.raw", before=["env", path], stderr=theirs,
                                     stdout=subprocess.DEVNULL, start_new_session=True)
        os.close(theirs)
        seen = b""
        while b"held" not in seen:
            seen += os.read(ours, 4096)
        self.assertIn(b"unpacking Debian", seen)
        self.assertIn("is writing", self.project.run("image", "web1", "--to", "images/a.raw", status=3)[1])
        os.killpg(process.pid, number)
        return process.wait()

    def test_an_image_stays_whole_until_a_whole_one_replaces_it_and_a_used_one_stays(self) -> None:
        images = self.path / "images"
        images.mkdir()
        words = "image", "web1", "--to", "images/a.raw"
        self.project.run(*words)
        before = (images / "a.raw").stat()
        tool("cp", "--sparse=always", images / "a.raw", self.path / "before.raw")

        self.assertEqual(self.end_while_writing(signal.SIGINT), 3)
        self.assertEqual((os.listdir(images), os.listdir(self.path / "tmp")), (["a.raw"], []))
        self.assertEqual(self.end_while_writing(signal.SIGKILL), -signal.SIGKILL)
        self.assertEqual([name for name in os.listdir(images) if not name.startswith(".")], ["a.raw"])
        after = (images / "a.raw").stat()
        self.assertEqual((after.st_ino, after.st_mtime_ns), (before.st_ino, before.st_mtime_ns))

        self.project.run(*words)
        self.assertEqual(os.listdir(images), ["a.raw"])
        self.assertNotEqual((images / "a.raw").stat().st_ino, before.st_ino)
        tool("qemu-img", "compare", "-f", "raw", "-F", "raw", images / "a.raw", self.path / "before.raw")

        tool("qemu-io", "-f", "raw", "-c", "write 4G 512", images / "a.raw")
        self.assertIn("a machine has used it", self.project.run(*words, status=1)[1])

    def test_a_full_disk_leaves_nothing(self) -> None:
        (self.path / "small").mkdir()
        script = 'mount -t tmpfs -o size=100m small small && { "$@"; status=$?; ls -A small; exit $status; }'
        for name in "small/a.raw", "small/a.qcow2":
            left, errors = self.project.run("image", "web1", "--to", name, status=3,
                                            before=["unshare", "--mount", "sh", "-c", script, "sh"])
            self.assertEqual((left, os.listdir(self.path / "tmp")), ("", []))
            self.assertIn("No space left on device", errors)
