"""What an operator may wish of a lived-in host: the profiles that say it, and the facts that a witness then has to find."""

import dataclasses
import hashlib
import json
import pathlib
import random
import shutil
import subprocess
from typing import Any

import oci
from host_witness import Facts
from hosts import DEBIAN
from law_records import Place, Shelf

DAEMON = (pathlib.Path(__file__).parent / "lived-in/daemon.py").read_text()
WORDS = ("red", "green", "blue")
BOX_PORT, DIARY_PORT = 8002, 8003
BOX_RECORDS = r"""#!/bin/sh
echo "${QUERY_STRING#*=}" >"/data/record-${QUERY_STRING#*=}"
printf 'Content-Type: text/plain\r\n\r\n'
cat /data/record-*
"""
BACKUP = "/var/backups/shelves"
CALLERS = {"local": (), "peers": ("neighbour",), "clients": ("neighbour", "stranger")}
# Each subject's values. The first ones together are a profile that asks for nothing but the app.
CHOICES: dict[str, tuple[Any, ...]] = {
    "app": ("app", "shop", None),  # the unit's name
    "build": WORDS,
    "word": WORDS,
    "config": WORDS,
    "mode": ("0644", "0604"),
    "extra": (None, "/etc/app/conf.d/extra", "/opt/notes/deep/extra", "/etc/issue.net"),
    "reload": (False, True),
    "port": (8000, 8001),
    "from": tuple(CALLERS),
    "socket": (False, True),
    "twin": (False, True),
    "pages": (None, "tracked", "built"),
    "user": (None, "app", "worker"),
    "state": (False, True),
    "writes": (False, True),
    "secret": (None, "credential", "path", "file"),
    "keep": (None, *WORDS),
    "files": (1024, 2000),
    "timer": (False, True),
    "migration": (False, True),
    "site": (None, *WORDS),
    "ledger": (None, "unit", "state", "owned state", "closed", "replaced"),
    "cache": (None, "package", "unit", "configured"),
    "box": (None, *WORDS),  # what a container answers
    "packages": ((), ("jq",), ("tree", "bc")),
    "somaxconn": (None, 1024, 2048),
    "fin-timeout": (None, 20, 30),
    "firewall": (False, True, "closed"),
    "zone": (None, "Asia/Tokyo", "Europe/Berlin"),
    "issue": (None, "absent", "link"),  # what becomes of the host's /etc/issue
    "shared": (None, "2775", "0700"),  # the mode of a directory
    "editor": (None, (), ("games",)),  # the groups of a user without sudo
    "names": ("hosts-file", "dns"),
    "admins": ((), ("grace",), ("ada", "grace")),
    "writer": (None, "writer", "clerk"),  # the diary's user
    "tree": (False, True),  # whether the diary's program has more than 256 files
    "uploads": (False, True),  # `writes` inside that program
    "backup": (False, True),
}
# Where the diary, which runs on one node, has its data: its name, its node and the path of its `state`. Each is a move of its own.
PLACES: dict[str, tuple[Any, ...]] = {"diary": ("diary", "journal"), "home": ("node01", "node02"), "path": (None, "books", "diary/data")}
# What makes a release fail: in the order of the steps at which it does.
FLAWS = ("package", "validate", "sysctl", "crash")


@dataclasses.dataclass(frozen=True)
class Wish:
    values: dict[str, Any]
    flaw: str | None = None

    def __getitem__(self, subject: str) -> Any:
        return self.values[subject]

    @classmethod
    def plain(cls, **values: Any) -> "Wish":
        return cls({subject: choices[0] for subject, choices in (CHOICES | PLACES).items()} | {"diary": None} | values)

    def but(self, **values: Any) -> "Wish":
        return Wish(self.values | values)

    def changed(self, draw: random.Random, count: int, among: tuple[str, ...] = tuple(CHOICES)) -> "Wish":
        subjects = draw.sample(among, count)
        return Wish(self.values | {name: draw.choice([other for other in CHOICES[name] if other != self[name]]) for name in subjects})

    def since(self, other: "Wish") -> dict[str, Any]:
        return {subject: value for subject, value in self.values.items() if other[subject] != value}

    @property
    def user(self) -> str | None:
        """Secrets at a path, made files and `writes` need a static user."""
        return self["user"] or ("app" if self["secret"] in ("path", "file") or self["keep"] or self["writes"] else None)

    @property
    def program(self) -> str:
        return DAEMON.replace('BUILD = "first"', f'BUILD = "{self["build"]}"' + "\nsys.exit(1)" * (self.flaw == "crash"))

    def has_diary(self, node: str) -> bool:
        return bool(self["diary"]) and node == self["home"]

    def shelves(self, node: str) -> dict[Place, Shelf]:
        found = {}
        if self["ledger"] != "replaced":
            found["/var/lib/ledger"] = Shelf(f"{node}-ledger", "DATA", 9000, is_declared=False)
        if self["app"] and self["state"]:
            found["/var/lib/app"] = Shelf(f"{node}-app", "DATA", self["port"])
        if self["app"] and self["writes"]:
            found["/srv/made"] = Shelf(f"{node}-made", "MADE", self["port"])
        if self["box"]:
            found["/var/lib/box"] = Shelf(f"{node}-box", "DATA", BOX_PORT)
        if self.has_diary(node):
            name = self["diary"]
            found[f"/var/lib/{self['path'] or name}"] = Shelf("diary", "DATA", DIARY_PORT)
            found[f"/opt/{name}/lib"] = Shelf(f"{node}-beside-{name}", "BESIDE", DIARY_PORT, is_declared=False, is_writable=False)
            if self["uploads"]:
                found[f"/opt/{name}/uploads"] = Shelf("uploads", "UPLOADS", DIARY_PORT)
        return {Place(node, path): shelf for path, shelf in found.items()}

    # The profiles

    def diary(self) -> dict[str, Any]:
        top = f"/opt/{self['diary']}"
        service: dict[str, Any] = {
            "program": {"server": {"source": "diary", "executable": "serve"}}, "command": [{"program": "server"}, {"port": "http"}],
            "packages": ["python3"], "ports": {"http": {"tcp": DIARY_PORT, "from": ["clients"]}}, "sandbox": {"preset": "application"},
            "start": {"restart-delay": "100ms"}, "health": {"ready": {"http": "http"}, "steady": "0s"}, "limits": {"nofile": 1024},
            "state": {"data": {"size": "1MiB"} | ({"path": self["path"]} if self["path"] else {})},
            "environment": {"DATA": {"state": "data"}, "BESIDE": f"{top}/lib"},
            "tasks": {"export": {"run-as": "root", "script": 'umask 022; echo "$1" >"$BESIDE/record-$1"'}} | self.backup_tasks()}
        if self["writer"] or self["uploads"]:
            service["user"] = self["writer"] or "writer"
        if self["uploads"]:
            service["writes"], service["environment"]["UPLOADS"] = [f"{top}/uploads"], f"{top}/uploads"
        return service

    def backup_tasks(self) -> dict[str, Any]:
        """Like tar and restic, `cp -a` copies a link as a link."""
        paths = {shelf.name: place.path for place, shelf in self.shelves(self["home"]).items() if shelf.is_declared}
        sources = {name: f"{path}/." for name, path in paths.items()} | {"diary": '"$DATA"'}
        save = [f"rm -rf {BACKUP}", f"mkdir {BACKUP}", *(f"cp -a {source} {BACKUP}/{name}" for name, source in sources.items())]
        cases = " ".join(f"{path}) [ ! -d {BACKUP}/{name} ] || cp -R {BACKUP}/{name}/. {path} ;;" for name, path in paths.items())
        restore = {"when": "restore", "run-as": "root", "script": f"for lacking; do case $lacking in {cases} esac; done"}
        return {"save": {"run-as": "root", "script": "\n".join(save)}} | ({"restore": restore} if self["backup"] else {})

    def app(self) -> dict[str, Any]:
        variables: dict[str, Any] = {"WORD": self["word"], "CONFIG": {"file": "config"}}
        files: dict[str, Any] = {"config": {"path": "/etc/app/config", "text": self["config"], "mode": self["mode"]}}
        tasks: dict[str, Any] = {}
        service = {
            "unit-name": self["app"] or "app", "command": [{"program": "server"}, {"port": "http"}], "packages": ["python3"],
            "program": {"server": {"payload": "payloads/server", "sha256": hashlib.sha256(self.program.encode()).hexdigest()}},
            "ports": {"http": {"tcp": self["port"], "from": [self["from"]], "socket": self["socket"]}},
            "try-first": self["twin"], "sandbox": {"preset": "application"},
            "start": {"restart-delay": "100ms"}, "health": {"ready": {"http": "http"}, "steady": "0s"},
            "limits": {"nofile": self["files"]}, "environment": variables, "files": files}
        if self.user:
            service["user"] = self.user
        if self["reload"]:
            service["reload"] = "SIGHUP"
        if self["extra"]:
            files["extra"] = {"path": self["extra"], "text": "extra"}
        if self["pages"]:
            variables["PAGES"] = "/srv/pages/index"
            step = {"command": ["sh", "-c", "mkdir made; tr a-z A-Z <index >made/index"], "output": "made"}
            files["pages"] = {"source": "pages", "path": "/srv/pages"} | ({"build": step} if self["pages"] == "built" else {})
        if self["keep"]:
            files["peers"] = {"path": "/etc/app/peers", "text": f"follow {self['keep']}\nword {self['keep']}\n", "keep": ["follow"]}
        if self["state"]:
            service["state"], variables["DATA"] = {"data": "1MiB"}, {"state": "data"}
        if self["writes"]:
            service["writes"], variables["EXPORTS"] = ["/srv/exports", "/srv/made"], "/srv/exports"
            variables["MADE"] = "/srv/made"
        if self["secret"]:
            service["credentials"] = {"token": {"secret": "token"} | ({"path": "/etc/app/token"} if self["secret"] == "path" else {})}
            variables["SECRET"] = {"file": "token"} if self["secret"] == "file" else {"secret": "token", "as-path": True}
        if self["secret"] == "file":
            files["token"] = {"path": "/etc/app/made", "text": "@TOKEN@", "fill": {"@TOKEN@": {"secret-value": "token"}}}
        if self["timer"]:
            tasks["report"] = {"script": "true", "schedule": "2099-01-01"}
        if self["migration"] and self["state"] and self.user:
            tasks["migrate"] = {"script": 'mkdir -p "$DATA/uploads"', "when": "before-rollout"}
        if self.flaw == "validate":
            service["validate"] = ["/usr/bin/false"]
        return service | ({"tasks": tasks} if tasks else {})

    def services(self) -> dict[str, dict[str, Any]]:
        ready = {"ready": {"tcp": "main"}, "steady": "0s"}
        found: dict[str, dict[str, Any]] = {"note": {"files": {"note": {"path": "/etc/note", "text": "managed"}}}}
        if self["issue"]:
            found["note"]["files"]["issue"] = {"path": "/etc/issue"} | ({"link": "note"} if self["issue"] == "link" else {"absent": True})
        if self["shared"]:
            found["note"]["files"]["shared"] = {"path": "/srv/shared", "directory": True, "group": "games", "mode": self["shared"]}
        if self["app"]:
            found["app"] = self.app()
        if self["site"]:
            text = f'server {{ listen 80 default_server; return 200 "{self["site"]}"; }}'
            found["site"] = {"packages": ["nginx"], "existing-unit": "nginx", "ports": {"main": {"tcp": 80, "from": ["peers"]}},
                             "files": {"site": {"path": "/etc/nginx/sites-available/default", "text": text}},
                             "validate": ["/usr/sbin/nginx", "-t"], "reload": True, "health": ready}
        if self["box"]:
            found["box"] = {"container": {"archive": f"payloads/{self['box']}.tar"}, "state": {"data": {"at": "/data"}}, "health": ready,
                            "ports": {"main": {"tcp": BOX_PORT, "from": ["peers"]}}, "start": {"restart-delay": "100ms"}}
        if self["ledger"] == "replaced":
            found["note"]["replaces"] = ["ledger"]
        elif self["ledger"]:
            ports = {"main": {"tcp": 9000, "from": ["clients"]}}
            found["ledger"] = {"existing-unit": "ledger", "environment": {"WORD": self["word"]}, "health": ready, "ports": ports}
            if self["ledger"] == "closed":
                ports["former"] = {"tcp": 9001, "from": ["peers"]}
            if "state" in self["ledger"]:
                found["ledger"] |= {"state": {"data": "1MiB"}} | ({"user": "ledger"} if self["ledger"] == "owned state" else {})
            elif self["backup"]:
                found["ledger"]["has-data"] = False
        if self["cache"] == "package":
            found["note"]["packages"] = ["memcached"]
        elif self["cache"]:
            port = 11212 if self["cache"] == "configured" else 11211
            found["cache"] = {"packages": ["memcached"], "existing-unit": "memcached", "health": ready,
                              "ports": {"main": {"tcp": port, "from": ["local"]}}}
            if self["cache"] == "configured":
                found["cache"]["files"] = {"config": {"path": "/etc/memcached.conf", "text": f"-p {port}\n-u memcache\n-l 127.0.0.1\n"}}
        return found

    @property
    def settings(self) -> dict[str, Any]:
        values = {"net.core.somaxconn": self["somaxconn"], "net.ipv4.tcp_fin_timeout": self["fin-timeout"]}
        return {name: value for name, value in values.items() if value}

    def write(self, directory: pathlib.Path, sequence: int, keys: dict[str, str], nodes: dict[str, str]) -> None:
        services = self.services()
        for node, address in nodes.items():
            (directory / f"nodes/{node}.yaml").write_text(json.dumps({
                "node": node, "addresses": {"lan": address}, "access": {"ssh": address},
                "services": [*services, *[self["diary"]] * self.has_diary(node)]}))
        if self["diary"]:
            services[self["diary"]] = self.diary()
        defaults: dict[str, Any] = {
            "target": {"distribution": "debian", "version": DEBIAN}, "firewall": self["firewall"],
            "packages": [*self["packages"], *["no-such-package"] * (self.flaw == "package")], "first-boot": {"enable": False},
            "sysctl": self.settings | ({"net.ipv4.tcp_syn_retries": 1000} if self.flaw == "sysctl" else {}),
            "access": {"admins": {name: [keys[name]] for name in self["admins"]}}}
        if self["zone"]:
            defaults["time-zone"] = self["zone"]
        if self["editor"] is not None:
            defaults["access"]["users"] = {"editor": {"keys": [keys["editor"]], "groups": list(self["editor"])}}
        (directory / "fleet.yaml").write_text(json.dumps({
            "fleet": {"schema": 1, "name": directory.name, "imagegen": "0.6.0"},
            "networks": {"lan": {"cidr": "10.77.0.0/24", "names": self["names"]}},
            "release": {"version": f"0.{sequence}.0", "sequence": sequence, "epoch": "2026-01-01"},
            "secrets": {"token": {"kind": "given"}}, "defaults": defaults}, indent=1))
        shutil.rmtree(directory / "diary", ignore_errors=True)
        for name in "services", "payloads", "pages", "diary", "diary/lib":
            (directory / name).mkdir(exist_ok=True)
        for path in (directory / "services").iterdir():
            path.unlink()
        for name, service in services.items():
            (directory / f"services/{name}.yaml").write_text(json.dumps({"service": name} | service, indent=1))
        if self["box"] and not (archive := directory / f"payloads/{self['box']}.tar").exists():
            oci.Image({"www/index.html": self["box"], "www/cgi-bin/records": BOX_RECORDS}, User="app",
                      Cmd=["httpd", "-f", "-h", "/www", "-p", str(BOX_PORT)]).save(archive)
        for name in "payloads/server", "diary/serve":
            (directory / name).write_text(self.program)
            (directory / name).chmod(0o755)
        for number in range(260 if self["tree"] else 2):
            (directory / f"diary/lib/{number}").write_text(str(number or self["word"]))
        (directory / "pages/index").write_text(self["word"])
        (directory / "pages/.gitignore").write_text("/made\n")
        subprocess.run(["sh", "-ec", "git init -q ../..; git add pages diary"], cwd=directory, check=True)

    # The promises

    def promises(self, before: Facts, token: str, node: str, address: str) -> Facts:
        """What the manual says of these profiles, on a host that had the facts `before`. `None`: there is no such fact."""
        own = ("rights /var/lib/ledger", "file /var/lib/ledger", "rights /srv/exports", "file /srv/exports", "name api.internal",
               "full name", "sysctl net.ipv4.tcp_keepalive_time", "table ip own", "package tree", "account ada", "port 22 ", "answer 80",
               "port 80 ", "answer 9000", "port 900", "unit ledger", "unit nginx", "unit ssh")
        facts: Facts = {name: value for name, value in before.items() if name.startswith(own)}

        def serves(port: int, callers: str, answer: Any) -> None:
            facts[f"answer {port}"] = answer
            for who in CALLERS["clients"]:
                facts[f"port {port} for a {who}"] = True if answer and (not self["firewall"] or who in CALLERS[callers]) else None

        if self["firewall"] == "closed":
            undeclared = ("port 80 ", *(() if self["ledger"] else ("port 900",)))
            facts |= dict.fromkeys(name for name in facts if name.startswith(undeclared))
        for port in CHOICES["port"]:
            serves(port, "local", None)
        facts |= {f"unit {name}.service": None for name in CHOICES["app"] if name}
        if self["app"]:
            answer = {"config": self["config"], "build": self["build"], "word": self["word"], "files": self["files"], "writes": True}
            if self["pages"]:
                answer["pages"] = self["word"].upper() if self["pages"] == "built" else self["word"]
            serves(self["port"], self["from"], answer | ({"secret": token} if self["secret"] else {}))
            facts[f"unit {self['app']}-http.socket"] = "active" if self["socket"] else None
            if self["socket"] and self["from"] == "local":
                facts |= {f"port {self['port']} for a {who}": None for who in CALLERS["clients"]}
            facts[f"unit {self['app']}.service"] = "active"
            facts[f"unit {self['app']}-report.timer"] = "active" if self["timer"] else None
            facts["rights /etc/app/config"] = {"0644": "-rw-r--r--", "0604": "-rw----r--"}[self["mode"]] + " root:root"
        for path in filter(None, CHOICES["extra"]):
            facts[f"file {path}"] = "extra" if self["app"] and path == self["extra"] else before.get(f"file {path}")
        serves(DIARY_PORT, "clients", None)
        facts |= {f"unit {name}.service": None for name in PLACES["diary"]}
        if self.has_diary(node):
            serves(DIARY_PORT, "clients", {"build": self["build"], "word": None, "files": 1024, "writes": True})
            facts |= {f"unit {self['diary']}.service": "active", f"file /opt/{self['diary']}/lib/0": self["word"],
                      f"file /opt/{self['diary']}/lib/259": "259" if self["tree"] else None}
        serves(BOX_PORT, "peers", self["box"])
        facts["unit box.service"] = "active" if self["box"] else None
        if self["site"]:
            serves(80, "peers", self["site"])
        if self["ledger"] == "replaced":
            facts |= dict.fromkeys(name for name in facts if name.startswith(("answer 9000", "port 900", "unit ledger")))
        elif self["ledger"]:
            serves(9000, "clients", before["answer 9000"] | {"word": self["word"]})
            if self["ledger"] == "closed" and self["firewall"]:
                facts["port 9001 for a stranger"] = None
        facts |= {"answer 11211": "" if self["cache"] in ("package", "unit") else None,
                  "answer 11212": "" if self["cache"] == "configured" else None}
        for name in {*self["packages"], *["memcached"] * bool(self["cache"])} - {"tree"}:
            facts[f"package {name}"] = "installed, manual"
        facts |= {f"sysctl {name}": str(value) for name, value in self.settings.items()}
        facts |= {"login grace": None} | {f"login {name}": "as root" for name in self["admins"]}
        if self["names"] == "hosts-file" and f"name {node}" not in before:
            facts[f"name {node}"] = address
        facts["login editor"] = None if self["editor"] is None else "as editor"
        if self["editor"] is not None:
            facts["account editor"] = ["/home/editor", "/bin/bash", "*", ["editor", *self["editor"]]]
        facts["link /etc/localtime"] = f"/usr/share/zoneinfo/{self['zone']}" if self["zone"] else before.get("link /etc/localtime")
        facts["file /etc/issue"] = {None: before["file /etc/issue"], "absent": None, "link": "managed"}[self["issue"]]
        facts["rights /srv/shared"] = {None: None, "2775": "drwxrwsr-x root:games", "0700": "drwx------ root:games"}[self["shared"]]
        return facts | {"file /etc/note": "managed"}
