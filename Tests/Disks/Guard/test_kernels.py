"""The boot image's kernel: where it comes from, whether the node can open its arrays, and which firmware it needs."""

import re
import unittest

from machine import DEBIAN, PATH, PROGRAM, ROOT, project, shell

MIRROR = {"layout": "layout: mirror, volumes: {root: rest}", "further": ""}
PUBLISH, ARM = "imagegen publish n1 --to pxe --server 192.168.100.1", "imagegen boot arm n1 --yes --to pxe"
OLD, NEW = "6.12.9+deb13-amd64", "7.3.4+deb13-amd64"
# kernel DIRECTORY RELEASE writes a kernel. module DIRECTORY NAME INFORMATION adds a module that modinfo can read.
FUNCTIONS = r"""
module() {
  mkdir -p $1/kernel
  echo "const char info[] __attribute__((section(\".modinfo\"))) = \"license=GPL\\0$3\";" | gcc -x c -c -o $1/kernel/$2.ko -
  echo kernel/$2.ko: >>$1/modules.dep
}
kernel() {
  mkdir -p $1/boot $1/usr/lib/modules/$2 && ln -s usr/lib $1/lib && echo "Linux $2" >$1/boot/vmlinuz-$2
  for name in virtio_pci virtio_blk virtio_net; do module $1/lib/modules/$2 $name; done
}
"""


class KernelCase(unittest.TestCase):
    def prepare(self, installed=OLD, **profile):
        """Writes a fleet, and a stand-in for mmdebstrap whose Debian has the kernel `installed`."""
        self.path = project(DEBIAN, **profile)
        self.run_line(f"""kernel debian {installed} && mkdir -p bin debian/var/lib/imagegen-os && touch $_/shared-keys
            printf '#!/bin/sh\\nexec tar -C %s -c boot lib usr var\\n' "$PWD/debian" >bin/mmdebstrap && chmod +x bin/*
            ln -s {PROGRAM} bin/imagegen && imagegen secrets rack""")

    def run_line(self, line, status=0):
        (self.path / "line").write_text(FUNCTIONS + line)
        environment = {"XDG_CACHE_HOME": f"{self.path}/cache", "PATH": f"{self.path}/bin:{PATH}"}
        result = shell(f"{ROOT}/Tests/Support/without-network bash -e line", self.path, environment, check=False)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def publish(self, release):
        return self.run_line(f"[ -d {release} ] || kernel {release} {release}\n{PUBLISH} --kernel {release}/boot/vmlinuz-{release}")

    def published_kernel(self):
        script = (self.path / "pxe/current/http/node/rack-n1.ipxe").read_text()
        return (self.path / ("pxe/store/sha256" + re.search(r"^kernel .*?\$\{s\}(\S+)", script, re.MULTILINE)[1])).read_text().strip()

    def is_armed(self):
        return "imagegen.nonce=" in (self.path / "pxe/current/http/node/rack-n1.ipxe").read_text()


class Arrays(KernelCase):
    def test_publishing_warns_and_arming_names_a_kernel_that_works(self):
        self.prepare(**MIRROR)
        self.assertRegex(self.publish(NEW), r"n1.yaml:4:\d+: warning\[NB070\].*Linux 7.3.4.*Linux 6.12 cannot open")
        self.assertIn("error[NB070]", self.run_line(f"{ARM} --dry-run", 1))
        refusal = self.run_line(ARM, 1)
        self.assertRegex(refusal, r"error\[NB070\].*Linux 6.12.9")
        self.assertFalse(self.is_armed())
        self.assertNotIn("NB070", self.run_line(re.search("`(imagegen publish .*?)`", refusal)[1] + f"\n{ARM}"))
        self.assertEqual((self.published_kernel(), self.is_armed()), (f"Linux {OLD}", True))
        # The installer then refuses by itself.
        self.assertIn("warning[NB070]", self.publish(NEW))
        self.assertTrue(self.is_armed())

    def test_only_a_kernel_since_6_19_for_an_older_one_is_refused(self):
        for installer, installed, profile, status in (
                ("6.18.40-amd64", OLD, MIRROR, 0), ("6.19-amd64", OLD, MIRROR, 1), (NEW, "6.19.2-amd64", MIRROR, 0),
                (OLD, NEW, MIRROR, 0), (NEW, OLD, {}, 0)):
            with self.subTest(installer=installer, installed=installed):
                self.prepare(installed, **profile)
                self.publish(installer)
                self.assertEqual("NB070" in self.run_line(ARM, status), bool(status))

    def test_a_package_in_the_profile_tells_the_version_before_debian_is_built(self):
        self.prepare(NEW, more=f"netboot: {{image: {{package: linux-image-{NEW}}}}}", **MIRROR)
        self.assertNotIn("NB070", self.publish(NEW))


class Packages(KernelCase):
    def test_a_kernel_comes_from_one_package_or_from_several(self):
        self.prepare(**MIRROR)
        self.run_line(f"""
            # package SUITE NAME VERSION DEPENDENCIES packs the directory NAME.
            package() {{
              mkdir -p $2/DEBIAN archive/$1
              printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: -\\nDescription: -\\n%s\\n' $2 $3 "${{4:+Depends: $4}}" >$2/DEBIAN/control
              dpkg-deb --build $2 archive/$1 >/dev/null
            }}
            kernel linux-image-{OLD} {OLD} && rm linux-image-{OLD}/lib
            package trixie linux-image-{OLD} 6.12.9
            package trixie linux-image-amd64 6.12.9 linux-image-{OLD}
            for part in base binary; do mkdir -p linux-$part-{NEW}/usr/lib/modules/{NEW}; done
            echo Linux {NEW} >linux-binary-{NEW}/usr/lib/modules/{NEW}/vmlinuz
            echo kernel/virtio_pci.ko >linux-base-{NEW}/usr/lib/modules/{NEW}/modules.builtin
            for name in virtio_blk virtio_net; do module linux-modules-{NEW}/usr/lib/modules/{NEW} $name; done
            for part in base binary modules; do package trixie-backports linux-$part-{NEW} 7.3.4; done
            package trixie-backports linux-image-{NEW} 7.3.4 "linux-base-{NEW}, linux-binary-{NEW}, linux-modules-{NEW}"
            package trixie-backports linux-image-amd64 7.3.4 "linux-image-{NEW}, linux-modules-amd64"
            mkdir -p apt/lists/partial apt/none && touch apt/status
            for suite in trixie trixie-backports; do
              (cd archive/$suite && dpkg-scanpackages . >Packages
               printf 'Codename: %s\\nSHA256:\\n %s %s Packages\\n' $suite $(sha256sum <Packages | cut -c 1-64) $(wc -c <Packages) >Release)
              echo "deb [trusted=yes] copy:$PWD/archive/$suite ./" >>apt/sources.list
            done
            echo 'Dir::Etc "'$PWD'/apt"; Dir::Etc::Parts "none"; Dir::Etc::SourceParts "none"; Dir::Etc::PreferencesParts "none";
              Dir::State "'$PWD'/apt"; Dir::State::Status "'$PWD'/apt/status"; Dir::Cache "'$PWD'/apt"; APT::Sandbox::User "'$(id -un)'";' >apt/settings
            APT_CONFIG=$PWD/apt/settings apt-get update""")
        with_apt = "export APT_CONFIG=$PWD/apt/settings\n"
        for package in f"linux-image-{NEW}", "linux-image-amd64/trixie-backports":
            warning = self.run_line(f"{with_apt}{PUBLISH} --kernel debian:{package}")
            self.assertEqual(self.published_kernel(), f"Linux {NEW}")
        self.assertNotIn("NB070", self.run_line(with_apt + re.search("help: run `(.*?)`", warning)[1]))
        self.assertEqual(self.published_kernel(), f"Linux {OLD}")


class Firmware(KernelCase):
    def test_a_named_module_without_any_of_its_firmware_is_reported(self):
        self.prepare(more="kernel: {modules: [adapter, wireless, plain]}")
        # The PXE directory remembers an image only if its files are two seconds old.
        self.run_line(f"""kernel {OLD} {OLD} && modules={OLD}/lib/modules/{OLD}
            module $modules ice firmware=intel/ice/ddp/ice.pkg && module $modules plain && module $modules wireless 'firmware=chip/*'
            module $modules adapter_core 'firmware=adapter/one.bin\\0firmware=adapter/two.bin' && module $modules adapter
            sed -i 's,adapter.ko:,& kernel/adapter_core.ko,' $modules/modules.dep && sleep 3""")
        for _ in range(2):
            said = self.publish(OLD)
            self.assertEqual(re.findall(r"warning\[NB041\].* files for (.*)", said), ["adapter, such as adapter/one.bin"])
            self.assertIn("adapter/one.bin", (self.path / "pxe/state/images.json").read_text())
        self.run_line("sed -i 's/adapter, wireless/ice, &/' profiles/rack/nodes/n1.yaml")
        said = self.run_line(f"{PUBLISH} --kernel {OLD}/boot/vmlinuz-{OLD}", 1)
        self.assertEqual(re.findall(r"(\w+)\[NB041\].* files for (\w+)", said), [("error", "ice"), ("warning", "adapter")])
        self.assertIn("ice, such as intel/ice/ddp/ice.pkg", said)
        self.assertIn("firmware-files: [firmware-intel-misc]", said)
        self.run_line("""cd profiles/rack && mkdir -p files/intel/ice/ddp files/adapter
            touch files/intel/ice/ddp/ice.pkg files/adapter/two.bin && echo 'netboot: {firmware-files: [files]}' >>nodes/n1.yaml""")
        self.assertNotIn("NB041", self.publish(OLD))
