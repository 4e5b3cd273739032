"""`init --app` on ordinary projects, each from its first answer in a lab to that of its next commit."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

DJANGO = {
    "requirements.txt": "Django>=5.2,<5.3\nPillow\n",
    "manage.py": """import os, sys
from django.core.management import execute_from_command_line
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "gallery.settings")
execute_from_command_line(sys.argv)
""",
    "gallery/wsgi.py": """import os
from django.core.wsgi import get_wsgi_application
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "gallery.settings")
application = get_wsgi_application()
""",
    "gallery/settings.py": """import os
SECRET_KEY, ALLOWED_HOSTS, ROOT_URLCONF = os.environ["SECRET_KEY"], ["*"], "gallery.urls"
INSTALLED_APPS = ["django.contrib.contenttypes", "django.contrib.auth"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": os.environ["DATA"] + "/db.sqlite3"}}
MEDIA_ROOT = os.environ["DATA"] + "/uploads"
""",
    "gallery/urls.py": """import io
from django.contrib.auth.models import Group
from django.core.files.storage import default_storage
from django.http import HttpResponse
from django.urls import path
from PIL import Image

def upload(request):
    picture = io.BytesIO()
    Image.new("RGB", (2, 2)).save(picture, "PNG")
    Group.objects.create(name=default_storage.save("picture.png", picture))
    return HttpResponse()

def home(request):
    return HttpResponse(" ".join(["one", *[g.name for g in Group.objects.all() if default_storage.exists(g.name)]]))

urlpatterns = [path("", home), path("upload", upload)]
""",
}
CARGO = {
    "Cargo.toml": '[package]\nname = "api"\nversion = "0.1.0"\nedition = "2021"\n',
    "src/main.rs": """use std::io::{BufRead, BufReader, Write};
fn main() {
    let listener = std::net::TcpListener::bind(format!("0.0.0.0:{}", std::env::var("PORT").unwrap())).unwrap();
    for mut stream in listener.incoming().flatten() {
        BufReader::new(&stream).lines().flatten().find(|line| line.is_empty());
        let _ = stream.write_all(b"HTTP/1.0 200 OK\\r\\n\\r\\none");
    }
}
""",
}
GO = {
    "go.mod": "module my.example/shop\n\ngo 1.19\n",
    "words/words.go": 'package words\n\nconst Word = "one"\n',
    "cmd/api/main.go": """package main
import ("net/http"; "os"; "my.example/shop/words")
func main() {
    http.ListenAndServe(":"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Write([]byte(words.Word)) }))
}
""",
}
NODE = {
    "package.json": '{"name": "chat", "scripts": {"start": "node index.js"}, "dependencies": {"words": "file:words"}}',
    "index.js": 'require("http").createServer((_, answer) => answer.end(require("words"))).listen(process.env.PORT)\n',
    "words/package.json": '{"name": "words", "version": "1.0.0", "bin": {"word": "index.js"}}',
    "words/index.js": '#!/usr/bin/env node\nmodule.exports = "one"\n',
}
COMMIT = "git add -A && git -c user.name=Operator -c user.email=operator@example.org commit -qm Change"


def manual_block(section: str, beginning: str) -> str:
    text = (pathlib.Path(__file__).parents[3] / "docs/apps/https.md").read_text().split(f"## {section}\n")[1]
    return next(block for block in re.findall(r"(?s)```yaml\n(.*?)```", text) if block.startswith(beginning))


class ProjectCase(unittest.TestCase):
    def type(self, line: str) -> str:
        path = f"{pathlib.Path(os.environ['IMAGEGEN']).parent}:{os.environ['PATH']}"
        result = subprocess.run(["bash", "-ec", line], cwd=self.project, env=os.environ | {"PATH": path}, text=True, check=False,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if os.environ.get("VERBOSE"):
            print(f"\n$ {line}\n{result.stdout}", flush=True)
        self.assertEqual(result.returncode, 0, f"{line}\n{result.stdout}")
        return result.stdout

    def make(self, files: dict[str, str]) -> None:
        self.project = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="project.", dir="/tmp"))) / "shop"
        for name, text in files.items():
            (self.project / name).parent.mkdir(parents=True, exist_ok=True)
            (self.project / name).write_text(text)

    def begin(self, files: dict[str, str], init: str, before: str = "true") -> None:
        self.make(files)
        self.assertIn("assumed: ", self.type(f"git init -q; {before}; {COMMIT}; imagegen init {init} --port 8000"))

    def start(self) -> None:
        self.addCleanup(self.type, "imagegen lab down")
        self.type(f"{COMMIT}; imagegen lab up; imagegen lab deploy shop --yes")
        self.assertEqual((self.get(), self.type("git status --porcelain")), ("one", ""))

    def get(self, path: str = "") -> str:
        return self.type(f"imagegen lab exec -- curl -fsS --noproxy '*' http://web1:8000/{path}")

    def update(self, file: str, answer: str = "two") -> str:
        said = self.type(f"sed -i 's/one/two/' {file}; {COMMIT}; imagegen lab deploy shop --yes")
        self.assertEqual(self.get(), answer)
        return said


class Django(ProjectCase):
    def test_the_database_and_an_upload_outlast_a_release_with_the_same_libraries(self) -> None:
        self.begin(DJANGO, "--app . --secret SECRET_KEY")
        self.type(r"""cd profiles/shop/services; 
                      sed -Ei 's/^# (user|state|tasks|try-first):/\1:/; s/^environment:/&\n  DATA: {state: data}/' shop.yaml""")
        self.start()
        self.get("upload")
        digests = "find .libraries -type f -exec sha256sum {} + | sort | sha256sum"
        libraries = self.type(digests)
        self.update("gallery/urls.py", "two picture.png")
        self.assertEqual(self.type(digests), libraries)
        drills = json.loads(self.type("imagegen lab drill update bad-release --format json 2>/dev/null"))["drills"]
        self.assertEqual([(drill["result"], drill["clients"]["failed"]) for drill in drills], [("passed", 0)] * 2)
        self.assertEqual((drills[1]["detail"], drills[0]["clients"]["requests"] > 10),
                         ("stopped by its trial instance: shop", True))
        self.assertIn("lab drill (", self.type("imagegen lab history"))


class Others(ProjectCase):
    def test_cargo(self) -> None:
        self.begin(CARGO, "--app .", before="cargo generate-lockfile --offline")
        self.start()
        self.update("src/main.rs")

    def test_go(self) -> None:
        self.begin(GO, "--app .")
        self.start()
        self.update("words/words.go")

    def test_a_compiled_program_gets_the_arguments_of_its_procfile_and_its_templates(self) -> None:
        reader = 'stream.write_all(&[b"HTTP/1.0 200 OK\\r\\n\\r\\n", &std::fs::read(std::env::args().nth(1).unwrap()).unwrap()[..]].concat());'
        files = {"src/main.rs": re.sub(r"stream.write_all.*", lambda _: reader, CARGO["src/main.rs"]), "templates/home": "one",
                 "Procfile": "web: RUST_LOG=info ./target/release/api templates/home\n", "tests/.env": "TOKEN=test"}
        self.begin(CARGO | files, "--app .", before="cargo generate-lockfile --offline")
        self.start()
        self.update("templates/home")

    def test_a_procfile_with_a_release_task_and_a_project_in_src(self) -> None:
        files = {"pyproject.toml": '[project]\nname = "shop"\nversion = "1"\ndependencies = ["starlette", "uvicorn"]\n',
                 "src/shop/main.py": 'from starlette.responses import Response\napp = Response("one")\n',
                 "Procfile": "release: python -m shop.main\r\nweb: python -V && uvicorn shop.main:app --host 0.0.0.0 --port $PORT\r\n"}
        self.begin(files, "--app .", before="uv lock")
        self.start()
        self.update("src/shop/main.py")

    def test_node_with_a_local_package(self) -> None:
        self.begin(NODE, "--app .")
        self.start()
        self.update("words/index.js")

    def test_node_with_a_build_script(self) -> None:
        package = '{"name": "chat", "scripts": {"build": "mkdir -p dist; cp index.ts dist/index.js", "start": "node dist/index.js"}}'
        self.begin({"package.json": package, "index.ts": NODE["index.js"].replace('require("words")', '"one"')}, "--app .")
        self.start()
        self.update("index.ts")

    def test_pages_with_the_manuals_lines_for_tls(self) -> None:
        self.begin({"public/index.html": "one"}, "--app public")
        service, fleet = self.project / "profiles/shop/services/shop.yaml", self.project / "profiles/shop/fleet.yaml"
        service.write_text(manual_block("A static site with TLS", "service: shop"))
        fleet.write_text(fleet.read_text() + manual_block("A static site with TLS", "secrets:"))
        self.get = lambda: self.type("imagegen lab exec -- curl -fsSk --noproxy '*' https://web1/")
        self.start()
        self.update("public/index.html")

    def test_pages(self) -> None:
        self.begin({"public/index.html": "one"}, "--app public")
        self.start()
        self.update("public/index.html")

    def test_the_lab_takes_the_password_for_sudo(self) -> None:
        self.begin({"index.html": "one"}, "--app .")
        self.type("echo 'access: {user: ada}' >>profiles/shop/nodes/web1.yaml")
        self.start()
        self.type("""imagegen lab exec --on web1 -- sh -c 'echo ada:c0rrect | chpasswd; echo "ada ALL=(ALL) ALL" >/etc/sudoers.d/lab'""")
        self.assertIn("RO004", self.type("! imagegen lab status 2>&1"))
        self.type("IMAGEGEN_SUDO_PASSWORD=c0rrect imagegen lab status")

    def test_pages_of_a_generator(self) -> None:
        self.begin({"text": "one", "make": "mkdir -p public; cp text public/index.html"}, "--app public --build 'sh make'",
                   before="sh make; echo /public >.gitignore")
        self.start()
        self.update("text")

    def test_a_command_with_the_libraries_of_a_pyproject(self) -> None:
        files = {"pyproject.toml": '[project]\nname = "shop"\nversion = "1"\ndependencies = ["starlette", "uvicorn"]\n',
                 "main.py": 'from starlette.responses import Response\napp = Response("one")\n'}
        self.begin(files, "--app . --command 'python3 -m uvicorn main:app --host 0.0.0.0 --port $PORT'")
        self.start()
        self.update("main.py")
