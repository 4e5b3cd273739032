"""What `init --app` refuses of a project, and the way on that it names. Tests/Rollout/Lab/projects.py runs the apps."""

import re
import shlex

from shop import ShopCase


class Projects(ShopCase):
    def setUp(self) -> None:
        super().setUp()
        self.user.run("git rm -qr profiles; chmod +x server.py")

    def init(self, words: str, status: int = 0) -> str:
        self.user.run("git add -A; git commit -qm change --allow-empty")
        said = self.user.run(f"imagegen init profiles/shop --port 80 {words} 2>&1", status)
        self.assertEqual((self.user.path / "profiles/shop").exists(), status == 0)
        return said

    def follow(self, said: str, start: str) -> None:
        (option,) = re.findall(r"such as (--\w+ (?:'[^']*'|\w+))", said)[:1]
        self.init(f"{start} {option}")
        self.user.commit()
        self.assertNotIn("error", self.user.run("imagegen check"))

    def test_a_program_that_git_ignores_gets_a_build_step(self) -> None:
        self.write("Makefile", "api: server.py\n\tinstall server.py api\n")
        self.user.run("install server.py api; echo /api >.gitignore")
        self.follow(self.init("--app api", 1), "--app api")

    def test_a_python_project_without_a_known_server_gets_a_command(self) -> None:
        self.write("requirements.txt", "uvicorn\n")
        self.follow(self.init("--app .", 1), "--app .")

    def test_a_start_script_that_is_more_than_node_gets_a_command(self) -> None:
        self.write("package.json", '\ufeff{"scripts": {"start": "nodemon index.js"}, "size": 1.5}')
        self.follow(self.init("--app .", 1), "--app .")

    def test_a_script_gets_the_libraries_beside_it(self) -> None:
        self.write("requirements.txt", "flask\n")
        self.assertIn("assumed: uv fetches", self.init("--app server.py"))
        self.assertRegex(self.user.run("git add -A; imagegen check 2>&1; git check-ignore .libraries/a"), r"(?s)FL087.*\n.libraries/a")

    def test_a_command_stays_text(self) -> None:
        self.init("""--app . --command 'run "#: {a}" $PORT 100%'""")
        self.user.commit()
        self.assertIn(r'exec run \"#: {a}\" $$PORT 100%%', self.user.run("imagegen build -q; cat out/shop/web1/units/shop.service"))

    def test_a_command_runs_all_its_parts(self) -> None:
        for line in "echo a && echo b", "cd . && echo a b", "A='a b' printenv A", "echo a; exec echo b", "exec echo a b", "echo a b 2>&1":
            with self.subTest(line):
                self.user.run("rm -rf profiles")
                self.init(f"--app . --command {shlex.quote(line)}")
                self.user.commit()
                start = self.user.run("imagegen build -q >/dev/null 2>&1; sed -n s/^ExecStart=//p out/shop/web1/units/shop.service")
                self.assertEqual(self.user.run(start).split(), ["a", "b"])

    def test_what_cannot_work_is_refused(self) -> None:
        for before, words, status, reason in [
            ("echo '{' >package.json", "--app .", 1, "package.json is not JSON"),
            ("true", "--app server.py --command run", 2, "needs the directory"),
            ("true", "--app . --command ''", 2, "one line"),
            ("true", "--app . --build make", 2, "not below"),
            ("true", "--app missing --build make", 1, "does not exist"),
            ("true", "--app server.py --build make", 1, "git tracks"),
            ("touch static/index.html", "--app static --secret TOKEN", 2, "no use for a secret"),
            ("true", "--app static --backup", 2, "no data to save"),
            ("true", "--app server.py --backup --secret BACKUP_PASSWORD", 2, "of its own"),
        ]:
            with self.subTest(words):
                self.user.run(before)
                self.assertIn(reason, self.init(words, status))
