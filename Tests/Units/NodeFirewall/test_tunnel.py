"""The firewall of a Debian node, with a real WireGuard tunnel."""

import pathlib
import shutil
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tool/Commands"))

from project import ProjectCase
from tunnel_site import DEBIAN, check_site, write_fleet


class Tunnel(ProjectCase):
    def test_ports_answer_through_the_tunnel_and_to_their_sources_and_nowhere_else(self):
        shutil.rmtree(self.profiles)
        write_fleet(self.path / "profiles/site", DEBIAN)
        self.type("imagegen build a")
        etc = self.path / "out/site/a/files/etc"
        lines = (etc / "sysctl.d/60-imagegen.conf").read_text().splitlines()
        sysctl = dict(line.split(" = ") for line in lines if not line.startswith("#"))
        check_site(self, (etc / "imagegen/firewall.nft").read_text(), sysctl)
