"""The defaults that `init` gives a Python app. Tests/Rollout/Lab/visitors.py runs one."""

from app_case import AppCase

FLASK = {"app.py": "app = None\n", "requirements.txt": "gunicorn\n"}
DJANGO = {"manage.py": "", "site/wsgi.py": "", "requirements.txt": "gunicorn\n"}


class AppDefaults(AppCase):
    def test_gunicorn_gets_threads_unless_the_project_chooses_its_workers(self):
        for files, has_threads in [({}, True), ({"Procfile": "web: gunicorn app:app\n"}, True), ({"gunicorn.conf.py": ""}, False),
                                   ({"Procfile": "web: gunicorn -k gevent app:app\n"}, False)]:
            self.init(FLASK | files)
            self.assertEqual("--threads" in self.service, has_threads, files)
            self.user.run("imagegen check")

    def test_python_does_not_buffer_what_it_prints(self):
        for name, text in ("run", "#!/usr/bin/python3\n"), ("Dockerfile", "FROM python\n"), ("run", "#!/bin/sh\n"):
            self.init({name: text}, f"--app {name}", before="chmod +x *")
            self.assertEqual("PYTHONUNBUFFERED" in self.service, "python" in text)

    def test_django_is_warned_until_a_secret_gives_its_key(self):
        for line in 'os.environ.get("KEY", "change-me")', 'env(\n    "KEY", default="change-me")':
            files = DJANGO | {"site/settings.py": f'SECRET_KEY = {line}\nTITLE = os.getenv("OPTIONAL")\n'}
            said = self.init(files, "--app . --secret OTHER")
            self.assertRegex(said, "SECRET_KEY.*--secret KEY")
            self.assertNotIn("OPTIONAL", said)
            self.assertNotIn("SECRET_KEY", self.init(files, "--app . --secret KEY"))
        said = self.init(DJANGO | {"site/settings.py": 'SECRET_KEY = "change-me"\n'}, "--app . --secret SECRET_KEY")
        self.assertIn("write `SECRET_KEY = os.environ", said)

    def test_the_health_check_of_an_earlier_init_gets_a_warning(self):
        self.init(FLASK)
        self.assertNotIn("PR149", self.user.run("imagegen check"))
        said = self.user.run("sed -i '/follow-redirects/d; s/422, //' profiles/shop/services/shop.yaml; imagegen check")
        self.assertRegex(said, "(?s)PR149.*`follow-redirects: true`")
