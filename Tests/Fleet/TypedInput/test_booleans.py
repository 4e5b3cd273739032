"""Booleans in settings whose reader takes other words. The real kernel judges `sysctl`, in a network namespace."""

import re
import shutil
import subprocess

from typed_fleet import ROOT, TypedFleetCase

FORWARDING = "net.ipv4.ip_forward"


class Sysctl(TypedFleetCase):
    def apply_to_kernel(self, *keys: str) -> subprocess.CompletedProcess[str]:
        """Applies the node's settings in a new network namespace, and prints the values of the keys."""
        script = 'PATH=/usr/lib/systemd:/lib/systemd:$PATH; systemd-sysctl --prefix=/net "$0" && cat "$@"'
        paths = ["/proc/sys/" + key.replace(".", "/") for key in keys]
        return subprocess.run(["unshare", "--map-root-user", "--net", "sh", "-c", script, self.built("60-imagegen.conf"), *paths],
                              capture_output=True, text=True, check=False)

    def test_the_kernel_takes_true_and_false(self) -> None:
        self.write_node(f"sysctl: {{{FORWARDING}: true, net.ipv4.tcp_sack: False, net.ipv4.ip_nonlocal_bind: TRUE}}")
        self.assertEqual(self.findings(), [])
        result = self.apply_to_kernel(FORWARDING, "net.ipv4.tcp_sack", "net.ipv4.ip_nonlocal_bind")
        self.assertEqual(result.stdout.split(), ["1", "0", "1"], result.stderr)

    def test_the_kernel_refuses_each_word_with_a_warning_and_takes_its_help(self) -> None:
        for word, value in [("on", "1"), ("Off", "0"), ("yes", "1"), ("'no'", "0"), ('"true"', "1")]:
            with self.subTest(word):
                self.write_node(f"sysctl: {{{FORWARDING}: {word}}}")
                finding = self.only_finding("PR193")
                self.assertIn("Invalid argument", self.apply_to_kernel(FORWARDING).stderr)
                self.write_node(f"sysctl: {{{FORWARDING}: {self.advised(finding)[0]}}}")
                self.assertEqual((self.findings(), self.apply_to_kernel(FORWARDING).stdout.strip()), ([], value))

    def test_a_setting_that_takes_words_keeps_them(self) -> None:
        for key, typed, written in [("kernel.printk_devkmsg", "on", "on"), ("kernel.printk_devkmsg", "false", "off"),
                                    ("kernel.hostname", "true", "true"), ("kernel.domainname", "no", "no")]:
            with self.subTest(f"{key}: {typed}"):
                self.write_node(f"sysctl: {{{key}: {typed}}}")
                self.assertEqual(self.findings(), [])
                self.assertIn(f"{key} = {written}\n", self.built("60-imagegen.conf").read_text())
        self.write_node("sysctl: {kernel.printk_devkmsg: yes}")
        self.assertEqual(self.advised(self.only_finding("PR193")), ["on"])


class NixOS(TypedFleetCase):
    def generated_nix(self, settings: str) -> str:
        """Builds an example fleet with these settings for its node, and returns all its Nix files."""
        shutil.rmtree(self.profiles)
        shutil.copytree(ROOT / "profiles/disks/single-ext4", self.profiles)
        self.write("nodes/node01.yaml", "node: node01\nmac: '52:54:00:20:00:08'\naddresses: {lan: 10.20.0.18}\n" + settings)
        self.imagegen("secrets")
        self.imagegen("build", "--all")
        return "".join(path.read_text() for path in (self.path / "out").rglob("*.nix"))

    def test_sysctl_gets_numbers(self) -> None:
        text = self.generated_nix(f"""sysctl: {{{FORWARDING}: true, net.ipv4.tcp_sack: false}}
disk: {{layout: single-ext4, device: /dev/disk/by-id/virtio-1, size: 60GiB, volumes: {{root: rest}}}}
""")
        self.assertEqual(re.findall(r'"net\.ipv4\.(?:ip_forward|tcp_sack)" = (.*);', text), ["1", "0"])

    def test_zfs_gets_on_and_off_and_a_clean_mount_point(self) -> None:
        text = self.generated_nix("""disk:
  layout: custom
  device: /dev/disk/by-id/virtio-zfs-1
  size: 60GiB
  partitions:
    ESP: {size: 500MiB, type: esp, format: vfat, mount: /boot/, options: [umask=0077]}
    zfs: {size: rest, pool: tank}
  pools:
    tank:
      datasets:
        root: {mount: /, properties: {atime: false, compression: True, "com.sun:auto-snapshot": false}}
""")
        for line in ['atime = "off";', 'compression = "on";', '"com.sun:auto-snapshot" = "false";', 'mountpoint = "/boot";']:
            self.assertIn(line, text)
