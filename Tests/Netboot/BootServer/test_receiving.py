"""`boot receive` gets what a real client has sent, with one thing wrong."""

import re
import shutil

from booting import DISK, IMAGE
from office import Fleet, OfficeCase, contents, mac

KERNEL = b"the next kernel"


class Requests(OfficeCase):
    def setUp(self):
        super().setUp()
        office = self.office
        self.receive = f"imagegen boot receive --to {office.root} --only publish --fleet rack"
        self.publish(Fleet.of(1))
        self.imagegen("boot installed n1")
        shutil.copytree(office.root, office.path / "saved", symlinks=True)
        office.check_out(Fleet.of(2))
        (office.parts / "image/bzImage").write_bytes(KERNEL)
        office.script("bin/ssh", f"tee request | {self.receive}")
        self.imagegen("publish --all", to=f"pxe.invalid:{office.root}")
        self.request = (office.path / "request").read_bytes()

    def send(self, source):
        """Gives a command's output to the server, whose root is as it was before the client came."""
        shutil.rmtree(self.office.root)
        shutil.copytree(self.office.path / "saved", self.office.root, symlinks=True)
        before = contents(self.office.path)
        status, said = self.office.attempt(f"{source} | {self.receive}")
        after = contents(self.office.path)
        # Unused files may stay in the store.
        return status, said, [path for path in before | after if before.get(path) != after.get(path)
                              and (path in before or not re.fullmatch(r"pxe/store/sha256/\w\w/\w{64}/[\w.-]+", path))]

    def assert_refused(self, source):
        status, said, changed = self.send(source)
        self.assertEqual(changed, [], said)
        self.assertIn(status, (1, 2, 3), said)

    def test_a_request_counts_only_when_it_is_whole(self):
        for size in *range(1, len(self.request) - 2, len(self.request) // 20), len(self.request) - 2:
            status, said, changed = self.send(f"head -c {size} request")
            self.assertEqual(changed, [], size)
            self.assertIn(status, (0, 1, 2, 3), said)
        self.assertEqual(self.send("cat request")[0], 0)
        self.assert_boots(DISK, IMAGE)

    def test_the_server_checks_words_names_paths_and_digests(self):
        nonce = b"imagegen.nonce=" + b"a" * 32
        for right, wrongs in {
            b"test.edition=0": [nonce, b"quiet " + nonce, b"imagegen.wipe=data", b"a\\nshell", b"||", b"${mac}", b"a" * 70000],
            b"bzImage": [b"../../../../bzImage", b"bz Image", b""],
            b'n2"': [b'../n2"', b'n2\\nport=53"', b'n2,ignore"'],
            b"rack": [b"trial"],
            mac(2).encode(): [b"52:54:00:*:*:*"],
            b"10.9.1.3": [b"10.9.1.300"],
            KERNEL: [KERNEL.upper()],
        }.items():
            self.assertIn(right, self.request)
            for wrong in wrongs:
                with self.subTest(right=right, wrong=wrong[:60]):
                    (self.office.path / "wrong").write_bytes(self.request.replace(right, wrong))
                    self.assert_refused("cat wrong")

    def test_a_file_of_an_impossible_size_is_refused(self):
        for size in -1, 2**50, 2**63 - 1, 2**70:
            wrong, count = re.subn(rb'(?<=[:, ])%d(?=[]},"])' % len(KERNEL), b"%d" % size, self.request)
            self.assertTrue(count)
            (self.office.path / "wrong").write_bytes(wrong)
            self.assert_refused("cat wrong")

    def test_what_is_not_a_request_is_refused(self):
        for source in "echo hello", "echo {}", "echo []", r"printf '\377\n'", "printf '%99999s\\n' | tr ' ' [":
            with self.subTest(source):
                self.assert_refused(source)

    def test_a_line_of_a_gigabyte_is_not_read_to_its_end(self):
        self.assert_refused("{ head -c 1G /dev/zero && touch read-to-the-end; }")
