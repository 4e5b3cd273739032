"""Notes of taste are shown on request, and what ignores them stays in use."""
from linter import SERVICE, LintCase

RESTARTS = SERVICE.format("Restart=on-failure\nRestartSec=5\n")
WAITS = SERVICE.format("").replace("[Service]", "After=network-online.target\n[Service]")
PULLS = WAITS.replace("[Service]", "Wants=network-online.target\n[Service]")


class Tastes(LintCase):
    def all(self, *words):
        return [one["code"] for one in self.lint(".", *words)]

    def test_a_taste_is_shown_on_request(self):
        self.write({"web.service": RESTARTS})
        self.assertEqual([self.all(), self.all("--select", "LC001"), self.all("--select", "LC")], [[], ["LC001"], ["LC001"]])
        self.write({".imagegen.yaml": "lint: {severity: {LC001: error}}\n"}, fresh=False)
        self.assertEqual(self.imagegen("lint", ".").returncode, 1)

    def test_what_ignores_a_quiet_finding_is_not_unused(self):
        for code, unit, other in [("LC001", RESTARTS, "a"), ("GR024", WAITS, "a"), ("GR024", WAITS, "b")]:
            ignores = [{"a/web.service": f"# imagegen: ignore-file[{code}]\n{unit}"},
                       {".imagegen.yaml": f"lint: {{ignore-in: {{'a/*': [{code}]}}}}\n"}]
            # Beside the other unit, GR024 becomes GR057, which only a baseline takes for the same finding.
            for files in [{}] + (ignores if code == "LC001" else []):
                self.write({"a/web.service": unit, **files})
                self.imagegen("lint", ".", "--select", code, "--baseline", "known.json", "--write-baseline")
                self.assertEqual(code in (self.top / "known.json").read_text(), not files)
                self.write({f"{other}/db.service": PULLS}, fresh=False)
                self.assertEqual(self.all() + self.all("--baseline", "known.json"), [], (code, other, files))

    def test_only_a_unit_that_starts_pulls_the_network_in(self):
        idle = PULLS.partition("[Install]")[0]
        self.assertEqual(self.found({"web.service": WAITS, "db.service": idle}), ["GR024"])
        target = "[Unit]\nRequires=db@%i.service\nAfter=network-online.target\n"
        self.assertEqual(self.found({"db@.target": target, "db@.service": idle}), [])
