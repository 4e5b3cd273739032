"""`init --domain` with Debian's Caddy, and the health checks that `init` writes."""

import json
import re

from projects import COMMIT, DJANGO, ProjectCase

NAME = "shop.my.example"
CURL = "imagegen lab exec -- curl -sS --noproxy '*' --connect-to ::web1:"
# As Django does, it refuses other names before it looks for a page.
SERVER = f"""#!/usr/bin/python3
import http.server, os
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.headers["Host"] == "{NAME}" else 400)
        self.end_headers()
        self.wfile.write(self.headers["X-Forwarded-Proto"].encode())
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Page).serve_forever()
"""
GALLERY = {name: text for name, text in DJANGO.items() if name != "requirements.txt"} | {
    "pyproject.toml": '[project]\nname = "gallery"\nversion = "1"\nrequires-python = ">=3.11"\ndependencies = ["Django<5.3", "Pillow", "gunicorn"]\n',
    "assets/gallery.css": "a {}",
    "gallery/settings.py": DJANGO["gallery/settings.py"] + f"""import pathlib
BASE_DIR = pathlib.Path(__file__).parent.parent
ALLOWED_HOSTS = ["{NAME}"]
SECURE_SSL_REDIRECT = True
MIDDLEWARE = ["django.middleware.security.SecurityMiddleware", "django.middleware.common.CommonMiddleware"]
INSTALLED_APPS += ["django.contrib.staticfiles"]
STATIC_URL = "static/"
STATIC_ROOT = BASE_DIR / "staticfiles"
STATICFILES_DIRS = [BASE_DIR / "assets"]
""",
}
PEBBLE = {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000", "certificate": "/etc/pebble.crt",
          "privateKey": "/root/pebble.key", "httpPort": 80, "tlsPort": 443}
ASK_PEBBLE = f"""apt-get install -y pebble curl
openssl req -x509 -newkey ed25519 -nodes -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 -keyout /root/pebble.key -out /etc/pebble.crt
echo '{json.dumps({"pebble": PEBBLE})}' >/root/pebble.json
echo 10.10.0.11 {NAME} >>/etc/hosts
echo 'cert_issuer acme {{
  dir https://127.0.0.1:14000/dir
  test_dir https://127.0.0.1:14000/dir
  trusted_roots /etc/pebble.crt
}}' >/etc/caddy/lab.global
"""
START_PEBBLE = """systemd-run --quiet -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 pebble -config /root/pebble.json
curl -fs --retry 60 --retry-delay 1 --retry-connrefused --cacert /etc/pebble.crt https://127.0.0.1:15000/roots/0
"""


class DomainCase(ProjectCase):
    def init(self, files, options, before="true", lab=""):
        self.make(files)
        said = self.type(f"git init -q; {before}; {COMMIT}; imagegen init {options}")
        self.addCleanup(self.type, "imagegen lab down")
        self.type(f"{COMMIT}; imagegen lab up {lab}")
        self.service = self.project / "profiles/shop/services/shop.yaml"
        return said

    def on(self, script):
        (self.project.parent / "script").write_text(script)
        return self.type('imagegen lab exec --on web1 -- bash -ec "$(cat ../script)"')

    def deploy(self, edit="true", options="", succeeds=True):
        return self.type(f"{edit}; {COMMIT} --allow-empty; {'' if succeeds else '!'} imagegen lab deploy shop --yes {options}")

    def get(self, path="", options="--insecure"):
        return self.type(f"{CURL} {options} https://{NAME}/{path}")

    def add_domain(self):
        """Makes the edits that `init` prints as lines of YAML."""
        said = self.type(f"imagegen init --domain {NAME}")
        for line, key in re.findall(r"(?m)^(( +\w+:) .*)", said):
            self.service.write_text(re.sub(f"(?m)^{key}.*", line, self.service.read_text()))
        for line in re.findall(r"`((?:services\+|firewall): .*)`", said):
            self.type(f"echo '{line}' >>profiles/shop/nodes/web1.yaml")
        return said


class Program(DomainCase):
    def test_a_lab_needs_no_authority_and_a_release_that_answers_500_goes_back_early(self):
        said = self.init({"serve": SERVER}, f"--app serve --port 8000 --domain {NAME}", before="chmod +x serve")
        self.deploy()
        self.assertEqual(self.type(re.search("`(imagegen lab exec .*)`", said)[1] + " -sS"), "https")
        self.assertIn("not ready after 10 s: GET /: 500", self.deploy("sed -i s/200/500/ serve", succeeds=False))
        self.assertEqual(self.get(), "https")


class Later(DomainCase):
    def test_the_probe_names_what_keeps_it_from_an_app_and_the_lines_of_init_lead_to_https(self):
        self.init({"serve": SERVER}, "--app serve --port 8000", before="chmod +x serve")
        said = self.deploy(options="--confirm-within 15s", succeeds=False)
        host = re.search("listens only on a loopback address.*?`(host: .*?)`", said)[1]
        said = self.deploy(f"sed -i 's/host: .*/{host}/' {self.service}", "--confirm-within 15s", succeeds=False)
        self.assertRegex(said, "GET /: 400.*headers: {Host")
        self.add_domain()
        self.deploy()
        self.assertEqual(self.get(), "https")
        patient = f"sed -i s/200/500/ serve; echo 'start: {{timeout: 1min}}' >>{self.service}"
        self.assertIn("not ready after 20 s", self.deploy(patient, "--confirm-within 20s", succeeds=False))

    def test_caddy_takes_the_place_of_nginx_and_gives_it_back(self):
        paths = {"index.html": "one", ".well-known/security.txt": "one", ".hidden": "", ".well-known/.hidden": ""}
        self.init({f"public/{path}": "one" for path in paths}, "--app public --port 80")
        self.deploy()
        self.assertIn("delete all but `service` and `files.pages`", self.add_domain())
        self.deploy(f"sed -ni '/^service:/p; /^files:/,/path:/p' {self.service}")
        self.assertEqual({path: self.get(path) for path in paths}, paths)
        self.type("imagegen lab rollback shop --yes")
        self.assertEqual(self.type(f"{CURL} http://{NAME}/"), "one")


class Kinds(DomainCase):
    def test_pages_are_ready_only_with_a_certificate_for_their_name_that_is_valid_today(self):
        self.init({"public/index.html": "one"}, f"--app public --domain {NAME}", lab="--package faketime")
        self.assertNotIn("nginx", self.deploy())
        tag = self.get(options="--insecure -o /dev/null -w %header{etag}")
        self.deploy("printf two >public/index.html")
        self.assertEqual(self.get(options=f"--insecure -H 'If-None-Match: {tag}'"), "two")
        self.on("! /etc/caddy/has-certificate other.my.example")
        self.assertIn("has expired", self.on(f"apt-get install -y faketime; ! faketime -f +2d /etc/caddy/has-certificate {NAME}"))

    def test_a_container_after_a_typo_in_its_command(self):
        dockerfile = 'FROM scratch\nCOPY busybox index.html /\nCMD ["/bussybox", "httpd", "-f", "-p", "8000"]\n'
        self.init({"Dockerfile": dockerfile, "index.html": "one"}, f"--app Dockerfile --port 8000 --domain {NAME}", before="cp /bin/busybox .")
        self.assertRegex(self.deploy(succeeds=False), "(?s)program is '/bussybox'.*help: .*missing in the image.*CMD")
        self.deploy("sed -i s/bussy/busy/ Dockerfile")
        self.assertEqual(self.get(), "one")
        self.type(f"! {CURL} --connect-timeout 3 http://{NAME}:8000/")


class Django(DomainCase):
    def test_from_a_repository_to_https_with_backups(self):
        said = self.init(GALLERY, f"--app . --port 8000 --secret SECRET_KEY --domain {NAME} --backup", before="uv lock",
                         lab="--package pebble --package curl")
        steps = re.findall("(?m)^  (imagegen .*)", said)
        print("figure: commands", 1 + len(steps))
        self.assertLessEqual(1 + len(steps), 6)
        self.on(ASK_PEBBLE)
        said = self.deploy(f"sed -i 's/^# try-first:/try-first:/' {self.service}", "--start-empty --confirm-within 30s", succeeds=False)
        self.assertRegex(said, "(?s)could not get certificate.*caddy.service runs, but is not ready")

        (self.project.parent / "root.crt").write_text(self.on(START_PEBBLE))
        for step in steps:
            self.type(step + " --yes" * (" deploy " in step))
        trust = "--cacert ../root.crt"
        self.assertEqual([self.get(path, trust) for path in ("upload", "", "static/gallery.css")], ["", "one picture.png", "a {}"])
        self.type(f"! {CURL} http://{NAME}:8000/")
        self.assertRegex(self.type(f"{steps[-1]}; imagegen lab run web1 restic -- ls latest"), "(?s)db.sqlite3.*picture.png")

        said = self.type(rf"""sed -i 's|^def home.*|&\n    1 / 0|' gallery/urls.py; {COMMIT}
            imagegen lab exec -- sh -c 'until [ -e ../end ]; do
              curl -s {trust} --connect-to ::web1: -o /dev/null -w "%{{http_code}}\n" https://{NAME}/; sleep 0.1; done' >../statuses &
            ! imagegen lab deploy shop --yes; touch ../end; wait""")
        self.assertRegex(said, "(?s)on its live data.*RO106.*GET /: 500")
        self.assertNotRegex(said, "PR110|sandbox")
        self.assertIn("PR110", self.type("imagegen check"))
        statuses = (self.project.parent / "statuses").read_text().split()
        print("figure: requests", len(statuses))
        self.assertEqual(set(statuses), {"200"})
