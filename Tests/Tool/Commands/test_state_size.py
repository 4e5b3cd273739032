"""The installer compares the size in a service's `state` with the node's file system."""

from project import ROOT
from small_fleet import SmallFleetCase

MAKE_ROOT = """mkdir -p root/etc/imagegen/keys.d; cp secrets/shop/keys/release.pub root/etc/imagegen/keys.d; cd root
    echo n1 >etc/hostname; printf 'ID=debian\\nVERSION_ID=13\\n' >etc/os-release
    echo root:x:0:0::/root:/bin/sh >etc/passwd; echo root:x:0: >etc/group
    for program in bin/sh usr/local/bin/imagegen-install; do install -D -m 755 /dev/null $program; done"""


class StateSize(SmallFleetCase):
    def write_service(self, size):
        self.write("service", "web", f"program: {{sh: {{path: /bin/sh}}}}\ncommand: [{{program: sh}}]\nstate: {{data: {size}}}")

    def check(self, status):
        return self.type(f"""imagegen build n1
            {ROOT}/Tests/Support/as-root imagegen-install check out/shop/n1/bundle/*.tar --root root""", status)

    def test_a_lower_size_lets_the_bundle_fit(self):
        self.write_node("services: [web]")
        self.write_service("1000TiB")
        self.type(f"imagegen secrets shop; {MAKE_ROOT}")
        self.assertRegex(self.check(23), r"(?s)ND015.*needs 1048576000 MiB.*lower the size in the service's `state`")
        self.write_service("1MiB")
        self.assertIn("this node can run the bundle", self.check(0))
