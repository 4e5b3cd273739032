"""Each way in which NixOS's switch ends with status 4 although no unit has failed. RealNixOS/switch_source.py checks the lists."""

import activation

ONE_NODE = {activation.FIRST: activation.NODES[activation.FIRST]}
USER_WARNING = "warning: user activation for {name} failed"
USER_LINES = ("Failed to reload user unit {unit}: {err}", "Failed to restart user unit {unit}: {err}",
              "Failed to start user unit {unit}: {err}", "Failed to restart nixos-activation.service: {err}",
              "Failed to {job} user unit {unit}")
SYSTEM_LINES = ("Failed to restart {SYSINIT_REACTIVATION_TARGET}: {err}", "Failed to reload {unit}: {err}",
                "Failed to restart {unit}: {err}", "Failed to start {unit}: {err}", "Failed to {job} {unit}")
VALUES = {"name": "worker", "unit": "extra.service", "err": "Unit is masked.", "job": "start",
          "SYSINIT_REACTIVATION_TARGET": "sysinit-reactivation.target"}


class Outcomes(activation.ModuleCase):
    nodes = ONE_NODE

    def fail_with(self, *lines):
        self.lab.on(activation.FIRST, "cat >/run/switch-fault", text="".join(line.format(**VALUES) + "\n" for line in lines))
        self.write(activation.service("web"))

    def test_the_units_of_a_user_never_roll_a_healthy_release_back(self):
        self.fail_with(*USER_LINES, USER_WARNING)
        self.assertIn("could not update the user units of worker", self.lab.deploy())

    def test_a_job_of_the_system_does_even_beside_those_of_a_user(self):
        for line in SYSTEM_LINES:
            self.fail_with(USER_LINES[0], USER_WARNING, line)
            self.goes_back("status 4")
