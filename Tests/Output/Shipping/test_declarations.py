"""`init --app` reads how a repository is started, and names what it does not use."""

import json

from app_case import AppCase

FLASK = {"app.py": "app = None\n", "requirements.txt": "gunicorn\n"}
DOCKERFILE = {"Dockerfile": "FROM scratch\n"}


class Declarations(AppCase):
    def test_each_file_gives_its_line_however_it_was_saved(self) -> None:
        for name, text, before in [
            ("Procfile", "\ufeff# web: old\r\n\r\n  web :\tpython serve.py  \r\n", ":"),
            ("Procfile", "web:python serve.py\r\n", "iconv -t utf-16 Procfile >new; mv new Procfile"),
            ("railway.json", '\ufeff{"deploy": {"startCommand": "python serve.py", "overlap": 0.5}}', ":"),
            ("railway.toml", "[ deploy ] # here\r\n'startCommand'=\"python serve.py\" # it\r\n", ":"),
            ("render.yaml", "services:\n- {type: worker, startCommand: work}\n- type: web\n  startCommand: >\n    python\n    serve.py\n", ":"),
        ]:
            with self.subTest(text):
                self.assertRegex(self.init({name: text}, before=before), f"assumed: .* of {name}")
                self.assertIn("'exec python serve.py']", self.service)
                self.assertIn("packages: [python-is-python3]", self.service)

    def test_the_first_declaration_decides_and_the_others_are_named(self) -> None:
        procfile = {"Procfile": "web: gunicorn other:app\n"}
        for files, words, written, named in [
            (DOCKERFILE | procfile, "--command 'python3 a.py'", "packages: [python3]", ["Dockerfile", "web of Procfile"]),
            (DOCKERFILE | procfile | {"requirements.txt": ""}, "", "container:", ["web of Procfile"]),
            (DOCKERFILE | procfile | FLASK, "", "exec gunicorn other:app", ["Dockerfile"]),
            (DOCKERFILE | procfile | {"index.html": ""}, "", "nginx", ["Dockerfile", "web of Procfile"]),
            (DOCKERFILE | {"Pipfile": "", "app.py": "", ".env": ""}, "", "container:", [".env"]),
            (FLASK | {"railway.json": "{", "Procfile": "web gunicorn"}, "", "app:app", ["railway.json", '"web gunicorn"']),
            ({"package.json": '{"scripts": {"build": "vite build"}}', "index.html": ""}, "", "output: dist", []),
            ({"package.json": '{"scripts": {"start": "node --trace-warnings lib/a.js", "build": "tsc"}}', "Procfile": "web: npm start"},
             "", "output: lib", []),
        ]:
            with self.subTest(files):
                said = self.init(files, f"--app . {words}")
                self.assertIn(written, self.service)
                self.assertEqual([name for name in named if f"passed over: {name}" not in said], [], said)

    def test_a_gunicorn_that_cannot_start_without_setuptools_is_named(self) -> None:
        for version, is_named in ("20.1.0", True), ("21.2.0", False):
            self.assertEqual("pkg_resources" in self.init(FLASK | {"requirements.txt": f"gunicorn=={version}\n"}), is_named)

    def test_release_becomes_a_task_and_a_tracked_env_stays_here(self) -> None:
        said = self.init(FLASK | {"Procfile": "release: ./migrate 'a, b'\nweb: ./warm && gunicorn app:app\nworker: celery\n", "sub/.env": "A=planted"})
        self.assertRegex(said, r"(?s)passed over: worker of Procfile.*cannot know.*\$PORT.*debug mode")
        self.assertIn("\ntasks: {release: {when: before-rollout, run-as: service, script: './migrate ''a, b'''}}", self.service)
        self.assertIn("'./warm && gunicorn app:app']", self.service)
        self.assertNotIn("socket: true", self.service)
        self.assertFalse("planted" in self.built())

    def test_a_line_that_no_node_can_run_is_shown_with_one_that_it_can(self) -> None:
        for files, status, line in [
            ({"Procfile": "web: uv run uvicorn main:app"}, 1, "uvicorn main:app"),
            ({"Procfile": "web: ./run.sh", "run.sh": "#!/bin/sh\nuv run -- uvicorn main:app\n"}, 1, "uvicorn main:app"),
            (FLASK | {"Procfile": "web: python manage.py collectstatic --noinput && gunicorn a"}, 0, "gunicorn a"),
        ]:
            with self.subTest(files):
                said = self.init(files, status=status)
                self.assertIn(files["Procfile"].removeprefix("web: "), said)
                self.assertEqual(self.follow(files, said), line)

    def test_a_command_whose_failure_would_pass_unnoticed_is_named(self):
        self.assertRegex(self.init({"Procfile": "web: flask compile; python3 a.py"}), "warning: web of Procfile .* `flask compile` fails")
        for line in "flask compile && python3 a.py;", "set -e; flask compile; python3 a.py", "A=b; python3 -c 'a; b'":
            self.assertNotIn("`;`", self.init({"Procfile": f"web: {line}"}))

    def test_a_version_that_the_node_lacks_is_said(self) -> None:
        def python(wanted: str) -> dict[str, str]:
            return FLASK | {"pyproject.toml": f"[project]\nrequires-python = '{wanted}' # at least\n"}

        def node(wanted: str) -> dict[str, str]:
            return {"server.js": "", "package.json": json.dumps({"engines": {"node": wanted}})}

        for fitting, other in [
            (FLASK | {".python-version": "# ours\r\n3.13.2 \r\n"}, FLASK | {".python-version": "3.1"}),
            (FLASK | {"runtime.txt": "python-3.13.0"}, FLASK | {"runtime.txt": "python-3.11.4\n"}),
            (python(">=3.9, <4"), python(">= 3.9,<3.13")), (python("~=3.11"), python("~=3.11.0")), (python("==3.13.*"), python("!=3.13.*")),
            (node("^18 || 20.x"), node(">=18 <20.0.0")), (node("18 - 22"), node(">20")),
            (node("*") | {".nvmrc": "v20.1.0\n"}, node("*") | {".nvmrc": "lts/jod\n"}),
        ]:
            with self.subTest(other):
                self.assertNotIn("asks for", self.init(fitting))
                self.assertRegex(self.init(other), "asks for .*, and Debian 13 runs the app with (3.13|20);")
