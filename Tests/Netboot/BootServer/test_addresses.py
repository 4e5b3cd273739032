"""The real boot image, without its kernel, beside a router that hands out addresses from a pool."""

import json

from office import mac
from site_network import SERVER, SiteCase

# The machine's card leads to the switch in the namespace that is open as file 9. Its console is the standard output.
MACHINE = r"""set -e
ip link add eth0 address $1 type veth peer name port netns /proc/self/fd/9
nsenter --net=/proc/self/fd/9 ip link set port master switch up
mkdir -p guest/run/imagegen
mount -t sysfs sys guest/sys; mount --rbind /dev guest/dev; mount -t proc proc guest/proc; mount --bind cmdline guest/proc/cmdline
printf '#!/bin/sh\necho "$*"\n' > guest/sbin/imagegen-say
# The disks of this host are not the machine's.
mount -t tmpfs none guest/sys/block
ip link set lo up
exec env -i PATH=/sbin:/bin:/usr/sbin:/usr/bin /usr/sbin/chroot guest sh -c "imagegen-network && imagegen-report; $2"
"""


class Addresses(SiteCase):
    def setUp(self):
        super().setUp()
        self.use_debian()
        self.office.run("ip link add switch up type bridge forward_delay 0; ip link set lan master switch")
        self.office.script("machine", MACHINE)

    def boot(self, address, network="lan", then="ip -o -4 address", server=SERVER):
        """Returns what the machine has printed, and its entry in `boot list`."""
        self.write_node("n1", {"lan": {"mac": mac(1), "addresses": {network: address}}})
        self.imagegen(f"publish --all --dhcp external --server {server} --http-port 8080")
        boot = self.served()[mac(1)]
        self.office.write("cmdline", "kernel " + " ".join(f"{key}={value}" for key, value in boot.words.items()) + "\n")
        for file in boot.files[1:]:
            self.office.run(f"mkdir -p guest; zstd -q -d -c pxe/store/sha256/{file} | (cd guest; cpio -i -d -u --quiet)")
        router = ["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--port=0", "--no-ping", "--leasefile-ro",
                  "--dhcp-range=10.9.0.131,10.9.0.131"]
        with self.daemon(router, "IP range"), self.nginx():
            output = self.office.run(
                f"exec 9< /proc/self/ns/net; env -u LD_PRELOAD unshare --net --mount --pid --fork ./machine {mac(1)} '{then}'")
        self.imagegen("boot reports access.log")
        return output, json.loads(self.imagegen("boot list --format json"))["machines"][0]

    def test_the_image_takes_its_static_address_beside_the_lease(self):
        output, listed = self.boot("10.9.0.11")
        self.assertRegex(output, r"(?s)inet 10\.9\.0\.131/24.*inet 10\.9\.0\.11/24")
        self.assertEqual(listed["address"], "10.9.0.11")
        self.assertRegex(self.imagegen("boot list"), r"rack/n1 .* 10\.9\.0\.11\n")

    def test_it_leaves_an_address_that_another_host_answers_for(self):
        self.office.run("ip address add 10.9.0.11/24 dev card0")
        output, listed = self.boot("10.9.0.11")
        self.assertNotIn("inet 10.9.0.11/", output)
        self.assertEqual(listed["address"], "10.9.0.131")
        self.assertIn("another host answers for 10.9.0.11", self.imagegen("boot list"))

    def test_it_leaves_an_address_with_which_it_would_lose_the_server(self):
        # The machine is in an installation network, and reaches the server's network only through the router.
        self.office.run("echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore")
        output, listed = self.boot("10.9.1.11", network="second", server="10.9.1.2")
        self.assertNotIn("inet 10.9.1.11/", output)
        self.assertEqual(listed["address"], "10.9.0.131")

    def test_it_is_ready_only_once_ssh_listens(self):
        then = ("imagegen-ready | { read -r line; echo $line; netstat -l -t -n; } & "
                "sleep 1; echo starting; dropbear -R -s -P /run/dropbear.pid; wait")
        self.assertRegex(self.boot("10.9.0.11", then=then)[0], r"(?s)^((?!READY).)*starting\nIMAGEGEN-READY n1\n.*:22 .*LISTEN")
