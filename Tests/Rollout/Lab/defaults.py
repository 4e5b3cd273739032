"""The preset `application`, KillMode= and `writes` under a real systemd."""

from lab import NODES, LabCase


class Defaults(LabCase):
    example, nodes = "Tests/Rollout/Lab/ordinary", {node: NODES[node] for node in ("node01", "node02")}

    def test_an_ordinary_program_runs_and_takes_nothing_over(self):
        lab = self.lab
        lab.pin()
        lab.deploy()
        lab.release()
        lab.deploy()
        for node in self.nodes:
            self.assertEqual(lab.on(node, "stat -c '%U %a' /srv/ordinary /srv/ordinary/jobs /var/backups").splitlines(),
                             ["ordinary 750", "ordinary 750", "root 755"])
            self.assertEqual(set(lab.on(node, "cat /srv/ordinary/jobs/ended").split()), {"main"})
        lab.wait_until_well()


class Debian12(Defaults):
    debian = "12"
