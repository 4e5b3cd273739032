"""What `build --boot-image` writes, and what later builds do with it."""

import re

from builds import BuildCase, loaded_files


def kernel_arguments(script):
    words = re.search(r"(?m)^kernel --name kernel \S+ (.*) \|\|", script.read_text())[1].split()
    return [word for word in words if not word.startswith(("initrd=", "imagegen.server="))]


class BootImage(BuildCase):
    def setUp(self):
        super().setUp()
        self.script = self.out / "node01/netboot/node01.ipxe"

    def inodes(self, node="node01"):
        return [file.stat().st_ino for file in loaded_files(self.out / f"{node}/netboot/{node}.ipxe")]

    def assert_removed(self, reason):
        output = self.type("imagegen build node01")
        self.assertRegex(output, f"NB048.*removed the boot image of node01: .*{reason}")
        self.assertFalse((self.script.parent / "images").exists())
        return output

    def test_it_is_the_image_of_publish_without_an_order_or_a_secret(self):
        output = self.type("imagegen secrets plasmacloud; imagegen build node01 --boot-image")
        self.assertIn("serve only that directory", output)
        self.type("imagegen publish node01 --to pxe")
        published = self.path / "pxe/current/http/node/plasmacloud-node01.ipxe"
        for ours, theirs in zip(loaded_files(self.script), loaded_files(published), strict=True):
            self.type(f"cmp {ours} {theirs}")
        self.assertEqual(kernel_arguments(self.script), kernel_arguments(published))
        self.assertNotIn("nonce", self.script.read_text())
        self.assertEqual(self.type(f"find {self.script.parent} -type l -o ! -perm -444"), "")
        _, base, overlay = loaded_files(self.script)
        self.type(f"zstdcat {base} >unpacked; zcat <{overlay} >>unpacked")
        contents = (self.path / "unpacked").read_bytes()
        for secret in "ssh/ssh_host_ed25519_key", "nixos/secrets/node01.key", "nixos/secrets/iam-admin":
            self.assertEqual(contents.find((self.out / "node01/extra-files/etc" / secret).read_bytes().strip()), -1)

    def test_nodes_share_the_large_files_and_later_builds_keep_them(self):
        self.type("imagegen build node01 node02 --boot-image; imagegen build node03 --boot-image")
        inodes = self.inodes()
        for node in "node02", "node03":
            self.assertEqual(self.inodes(node)[:2], inodes[:2])
        self.assertNotIn("netboot", self.type("imagegen diff node01"))
        self.edit("fleet.yaml", "console=ttyS0", "console=ttyS1")
        self.assertNotIn("--boot-image", self.type("imagegen build node01"))
        self.assertIn("console=ttyS1", kernel_arguments(self.script))
        self.assertEqual(self.inodes(), inodes)
        self.type("cd out/plasmacloud/node01; sha256sum --check --quiet SHA256SUMS")
        self.assertEqual(list(self.path.glob("out/.*stage*")), [])

    def test_an_outdated_or_damaged_image_is_removed_with_a_warning(self):
        self.type("imagegen build node01 --boot-image")
        self.authorize_new_key()
        self.assertIn("- netboot/images/installer/node.cpio", self.type("imagegen diff node01"))
        self.type(self.offered(self.assert_removed("the profile"), "--boot-image"))
        kernel, _, overlay = loaded_files(self.script)
        self.type(f"zcat <{overlay} | grep -qaFf key.pub")
        with kernel.open("r+b") as file:
            file.write(b"damage")
        self.assert_removed("bzImage is missing or damaged")
        self.assertNotIn("NB048", self.type("imagegen build node01"))

    def test_a_new_kernel_at_the_path_in_the_profile_outdates_the_image(self):
        version = self.type("cd /lib/modules; ls -d *-cloud-amd64").split()[-1]
        self.type(f"cp /boot/vmlinuz-{version} profiles/plasmacloud/kernel")
        self.append("plasmacloud/nodes/node01.yaml", f"netboot: {{image: {{kernel: kernel, modules: /lib/modules/{version}}}}}")
        self.assertNotIn("NB048", self.type("imagegen build node01 --boot-image; imagegen build node01"))
        self.append("plasmacloud/kernel", "changed")
        self.assert_removed("a file that it names")

    def test_a_request_that_cannot_be_met_writes_nothing(self):
        self.assertIn("add --boot-image", self.type("imagegen build node01 --kernel debian", 2))
        self.assertIn("supports only x86_64", self.type("imagegen build arm --boot-image", 1))
        self.type("sed -i /outputs/d profiles/site/nodes/debian.yaml")
        self.assertIn("outputs+: [netboot]", self.type("imagegen build debian --boot-image", 2))
        self.assertEqual(list(self.path.glob("out/[a-z]*")), [])

    def test_a_build_of_a_fleet_names_the_nodes_that_get_no_image(self):
        output = self.type("sed -i /outputs/d profiles/site/nodes/debian.yaml; imagegen build site --boot-image")
        for text in "serve out/site/intel/netboot", "no boot image for debian", "does not support aarch64; for arm":
            self.assertIn(text, output)
