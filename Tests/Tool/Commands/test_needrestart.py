"""Which units a release keeps from needrestart."""

import re

from project import ProjectCase


class Needrestart(ProjectCase):
    fleet = "Tests/Rollout/Lab/fleets/tended"

    def spared(self):
        self.type("imagegen build node01")
        return set(re.findall(r"'([\w-]+)\.service'", self.type("cat out/tended/node01/files/etc/needrestart/conf.d/imagegen.conf")))

    def test_voters_and_all_other_services_and_tasks_are_spared(self):
        for name, relation in {"voter": "requires: [near]\nwants: [plain]", "near": "requires: [far]", "far": ""}.items():
            (self.profiles / f"services/{name}.yaml").write_text(
                f"service: {name}\nprogram: {{sleep: {{path: /usr/bin/sleep}}}}\ncommand: [{{program: sleep}}, infinity]\n{relation}\n")
        for number in 1, 2, 3:
            (self.profiles / f"nodes/node0{number}.yaml").write_text(
                f"node: node0{number}\nmode: bootstrap\naddresses: {{lan: 10.77.0.1{number}}}\nservices: [voter, near, far, plain]\n")
        self.edit("fleet.yaml", "defaults:", "groups: {voter: {service: voter, voters: [node01, node02, node03]}}\ndefaults:")
        self.assertEqual(self.spared(), {"voter", "near", "far", "plain", "plain-job"})
