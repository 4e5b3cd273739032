"""Values that systemd ignores."""
from test_fleets import FleetCase, fleet

LINES = {
    "SY013": "unit: {Service: {MemoryLow: 150%}}\n",
    "NW003": 'files: {lan: {path: /etc/systemd/network/10-lan.network, text: "[Match]\\nName=default\\n"}}\n',
    "TF002": 'files: {acl: {path: /etc/tmpfiles.d/web.conf, text: "a+ /srv - - - - Group:adm:r\\n"}}\n',
}


class StricterValues(FleetCase):
    def test_they_stop_the_check(self):
        for code, lines in LINES.items():
            with self.subTest(code):
                self.write(fleet(lines))
                result = self.imagegen("check")
                self.assertEqual(result.returncode, 1, result.stderr)
                self.assertIn(f"error[{code}]", result.stdout + result.stderr)
