"""What the scripts for nodes make of programs that fail or are slow. Those programs are stand-ins."""

from project import ROOT, ProjectCase


class NodeScripts(ProjectCase):
    def script(self, words, programs, status=0):
        for name, text in programs.items():
            (self.path / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.path / name).chmod(0o755)
        return self.type(f"PATH=$PWD:$PATH sh {ROOT}/Sources/{words}", status)

    def outdated(self, programs, status=0):
        return self.script("Rollout/NodeConnections/Resources/describe-upkeep.sh unit:a.service", {
            "systemctl": r"printf '%s\n' ActiveState=active FragmentPath=/lib/a.service 'InactiveExitTimestamp=Wed 2025-01-01 00:00:00 UTC'",
            "find": "echo list 2025-02-02 00:00:00.0 a.list",
            "dpkg-query": 'echo "a: $2"; echo "dpkg-query: no path found matching pattern $3" >&2; exit 1',
        } | programs, status)

    def test_a_path_that_dpkg_does_not_know_is_no_failure(self):
        self.assertEqual(self.outdated({}), "outdated a.service\n")

    def test_a_failed_question_does_not_mean_that_no_unit_is_outdated(self):
        for program in "find", "dpkg-query":
            self.assertEqual(self.outdated({program: "echo damaged >&2; exit 2"}, 1), "damaged\n")

    def test_a_unit_that_refuses_to_stop_is_noted_and_still_disabled(self):
        call = "Node/Installer/Resources/packages.sh eval 'state=. work=. listed=none; withhold ./a.service'"
        for systemctl, noted in ("true", ""), ("false", ""), ("[ $1 != stop ]", "a.service\n"):
            self.type("ln -s /lib/a.service .; echo a >added; : >unstopped")
            self.script(call, {"systemctl": systemctl, "find": "echo a.list", "dpkg-query": 'echo "a: $2"', "sync": ":"})
            self.assertEqual(self.type("test ! -L a.service; cat unstopped"), noted)

    def test_the_mark_of_a_disk_is_whole_although_its_lines_arrive_one_by_one(self):
        said = self.type(f"""printf() {{ builtin printf "$@" | while read -r line; do echo "$line"; sleep 0.05; done; }}
            export -f printf; export IMAGEGEN_DEVICES=. IMAGEGEN_DISK_TEST=-f; truncate -s 2M vda
            for words in 'vda 0123 rack/one claimed' vda; do bash {ROOT}/Sources/Disks/DiskGuard/Resources/imagegen-mark.sh $words; done""")
        self.assertIn("IMAGEGEN-OWNER rack/one\nIMAGEGEN-STATE claimed\n", said)
