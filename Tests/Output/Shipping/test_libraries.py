"""The steps of `init --app` give nodes the libraries that a project has locked, for the nodes' own system."""

import json

from app_case import AppCase

APP = {"app.py": "app = None\n"}
PROJECT = '[project]\nname = "shop"\nversion = "1"\nrequires-python = ">=3.9"\ndependencies = ["cart", "gunicorn"]\n'
NODE = "nodes/web1.yaml"
# Does what collectstatic does with its settings.
MANAGE = """import importlib, os, pathlib, sys, cart
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "site1.settings")
root = pathlib.Path(importlib.import_module(sys.argv[-1]).STATIC_ROOT)
root.mkdir(parents=True, exist_ok=True)
(root / "shop.css").write_text("collected" + " sheet")
"""
SETTINGS = 'import os\nSECRET_KEY = os.environ["SECRET_KEY"]\nINSTALLED_APPS = ["django.contrib.admin", "django.contrib.staticfiles"]\n'


class Python(AppCase):
    def setUp(self) -> None:
        super().setUp()
        self.wheel("cart", "1.0")

    def test_each_system_gets_exactly_the_locked_versions(self) -> None:
        tags = ["cp313-cp313-manylinux_2_28_x86_64", "cp313-cp313-manylinux_2_28_aarch64", "cp314-cp314-manylinux_2_28_aarch64"]
        self.wheel("cart", "1.1", 'fast; python_version >= "3.13"')
        self.wheel("tester", "1.0")
        for tag in tags:
            self.wheel("fast", "1.0", tag=tag)
        self.init(APP | {"pyproject.toml": PROJECT + '[dependency-groups]\ndev = ["tester"]\n', "requirements.txt": "cart==1.0"},
                  before="uv lock -q")
        for name in "cart", "fast", "gunicorn":
            self.wheel(name, "2.0")
        locked = {"cart 1.1", "gunicorn 1.0"}
        self.assertEqual(self.libraries(), locked | {f"fast 1.0 {tags[0]}"})
        self.user.edit('debian, version: "13"', 'ubuntu, version: "22.04"', NODE)
        self.assertEqual(self.libraries(), locked)
        self.user.edit('"22.04"', '"26.04", architecture: aarch64', NODE)
        self.assertEqual(self.libraries(), locked | {f"fast 1.0 {tags[2]}"})

    def test_an_outdated_lock_stops_the_build(self) -> None:
        self.init(APP | {"pyproject.toml": PROJECT}, before="uv lock -q")
        self.wheel("cart", "2.0")
        self.refused("sed -i 's/\"cart/&>=2/' pyproject.toml; git add -A", "run: uv lock")
        self.user.run("uv lock -q")
        self.assertIn("cart 2.0", self.libraries())

    def test_a_member_of_a_workspace_gets_the_lock_above_it(self) -> None:
        self.init({"api/app.py": "", "api/pyproject.toml": PROJECT, "pyproject.toml": '[tool.uv.workspace]\nmembers = ["api"]\n'},
                  "--app api", before="uv lock -q")
        self.wheel("cart", "2.0")
        self.assertEqual(self.libraries(), {"cart 1.0", "gunicorn 1.0"})

    def test_an_included_list_counts_and_scripts_name_the_python_of_the_node(self) -> None:
        self.wheel("cart", "2.0")
        self.init({"api/app.py": "", "api/requirements.txt": "-r ../base.txt", "base.txt": "cart==1.0"}, "--app api",
                  before="uv venv -q '../with space'")
        self.user.environment["UV_PYTHON"] = str(self.user.home / "with space/bin/python")
        self.assertNotIn("with space", self.built())
        self.write("base.txt", "cart==2.0")
        self.assertEqual(self.libraries(), {"cart 2.0", "gunicorn 1.0"})
        self.assertRegex(self.user.run("cd api/.libraries; head -1 bin/cart; PYTHONPATH=. bin/cart"), "^#!/usr/bin/python3\nlibrary cart 2.0")

    def test_other_locks_are_exported_by_their_tools(self) -> None:
        self.wheel("cart", "2.0")
        for lock, tool in ("poetry.lock", "poetry"), ("Pipfile.lock", "pipenv"):
            with self.subTest(lock):
                self.tool(tool, f'[ "$2" = --help ] || grep cart {lock}')
                self.assertIn("passed over: requirements.txt", self.init(APP | {lock: "cart==1.0", "requirements.txt": "cart"}))
                self.assertEqual(self.libraries(), {"cart 1.0", "gunicorn 1.0"})
                self.refused(f"echo damaged >{lock}", "FL088")

    def test_without_uv_pip_fetches_them_and_the_lock_is_named(self) -> None:
        said = self.init(APP | {"pyproject.toml": PROJECT}, "--app . --quiet", before="uv lock -q; rm $(command -v uv)")
        self.assertRegex(said, r"(?s)python_version.*pipx install uv.*no build step reads uv.lock")
        self.assertEqual(self.libraries(), {"cart 1.0", "gunicorn 1.0"})
        self.assertIn("cannot read Pipfile.lock", self.init(APP | {"Pipfile": "", "Pipfile.lock": "{}"}, status=1))
        self.assertIn("warning: nodes get no libraries", self.init(APP | {"Pipfile": ""}, "--app . --command 'python3 app.py'"))

    def test_a_pin_without_a_wheel_gets_its_ways_out(self) -> None:
        self.wheel("fast", "1.0", tag="cp311-cp311-manylinux_2_28_x86_64")
        self.init(APP | {"requirements.txt": "fast==1.0"})
        self.refused("git add -A", "no wheel for Python 3.13: pin a newer version.*older Debian.*Dockerfile")
        self.user.edit('"13"', '"12"', NODE)
        self.assertEqual(len(self.libraries()), 2)

    def test_static_files_are_collected_without_the_python_of_the_node(self) -> None:
        for setting, others, root in [('STATIC_ROOT = os.path.join("public", "assets")', {}, "public/assets"), ("", {}, "staticfiles"),
                                      (f'STATIC_ROOT = "{self.root}/www"', {}, "staticfiles"),
                                      ("STATIC_ROOT = 'static'", {"static/own.css": "own sheet"}, "static")]:
            with self.subTest(setting):
                files = {"manage.py": MANAGE, "site1/wsgi.py": "", "site1/settings.py": SETTINGS + setting, "requirements.txt": "cart"}
                self.assertIn("nothing serves the files of /static/", self.init(files | others))
                self.user.edit('debian, version: "13"', 'ubuntu, version: "22.04"', NODE)
                bundle = self.built()
                self.assertTrue(all(text in bundle for text in ["collected sheet", *others.values()]))
                self.assertIn("lacks the Python of the nodes", self.said)
                self.assertIn(f"path: '/opt/shop/{root}'", self.service)
                self.assertEqual((self.user.run("git status --porcelain"), (self.root / "www").exists()), ("", False))


class Modules(AppCase):
    def test_the_tool_of_the_lock_file_installs_them_for_the_node(self) -> None:
        manifest = json.dumps({"optionalDependencies": {"part": "1"}})
        for lock, tool, words in [("package-lock.json", "npm", "ci .*--cpu=x64"), ("pnpm-lock.yaml", "pnpm", "install --frozen-lockfile.*--cpu=x64"),
                                  ("yarn.lock", "yarn", "install --frozen-lockfile")]:
            with self.subTest(lock):
                self.tool(tool, 'mkdir node_modules; echo "$@" >node_modules/words')
                self.assertIn("no build step reads bun.lock,", self.init({"package.json": manifest, "server.js": "", lock: "", "bun.lock": ""}))
                self.built()
                self.assertRegex(self.user.run("cat node_modules/words"), words)
