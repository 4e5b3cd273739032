"""Values that systemd ignores, and that imagegen 0.5.0 accepted."""
from test_fleets import FLEET, FleetCase, fleet

LINES = {
    "SY013": "unit: {Service: {MemoryLow: 150%}}\n",
    "NW003": 'files: {lan: {path: /etc/systemd/network/10-lan.network, text: "[Match]\\nName=default\\n"}}\n',
    "TF002": 'files: {acl: {path: /etc/tmpfiles.d/web.conf, text: "a+ /srv - - - - Group:adm:r\\n"}}\n',
}


class StricterValues(FleetCase):
    def test_they_stop_only_a_fleet_of_this_version(self):
        for code, lines in LINES.items():
            for version, status, severity in ("0.5.0", 0, "warning"), ("0.6.0", 1, "error"):
                with self.subTest(code, version=version):
                    self.write(fleet(lines) | {"profiles/shop/fleet.yaml": FLEET.replace("0.5.0", version)})
                    result = self.imagegen("check")
                    self.assertEqual(result.returncode, status, result.stderr)
                    self.assertIn(f"{severity}[{code}]", result.stdout + result.stderr)
