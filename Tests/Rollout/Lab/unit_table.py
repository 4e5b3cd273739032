"""The rows of behaviour.py: each kind of service with each relation, as the services of one node."""

from typing import NamedTuple

DAEMON = "/usr/local/bin/table-daemon"
KINDS = ("program", "shell", "script", "package", "instances", "socket", "step")
RELATIONS = ("requires", "wants", "after")
STEP = "step-cluster-join"
DELAY, STEP_DELAY = 3, 10


class Service(NamedTuple):
    name: str
    kind: str
    relation: str = ""
    base: "Service | None" = None

    @property
    def units(self) -> list[str]:
        return [f"{self.name}@{instance}" for instance in "ab"] if self.kind == "instances" else [self.name]

    @property
    def failing(self) -> list[str]:
        """The units whose start the table breaks."""
        return [STEP] if self.kind == "step" else self.units

    @property
    def port(self) -> int:
        return 9000 + SERVICES.index(self)

    @property
    def package_unit(self) -> str:
        return (f"[Service]\nType=notify\nExecStart={DAEMON} {self.name}\nRestart=on-failure\nRestartSec={DELAY}\n"
                "[Install]\nWantedBy=multi-user.target\n")

    @property
    def profile(self) -> dict[str, object]:
        keys: dict[str, object] = {"service": self.name}
        if self.base:
            keys[self.relation] = [self.base.name + (".joined" if self.base.kind == "step" else "")]
        if self.kind == "package":
            return keys | {"existing-unit": self.name}
        main, line = {"program": "main"}, f"cd / && {DAEMON} {self.name}"
        shell = {"program": {"main": {"path": "/bin/sh"}}, "unit": {"Service": {"NotifyAccess": "all"}}}
        return keys | {
            "program": {"main": {"path": DAEMON}}, "command": [main, self.name], "user": "table", "writes": ["/srv/table"],
            "sandbox": {"preset": "application"}, "start": {"type": "notify", "restart-delay": f"{DELAY}s"},
        } | {
            "program": {},
            "shell": shell | {"command": [main, "-c", line]},
            "script": shell | {"command": [main, {"file": "start"}], "files": {"start": {"text": line}}},
            "instances": {"instances": ["a", "b"]},
            "socket": {"ports": {"api": {"tcp": self.port, "from": ["local"], "socket": True}}},
            "step": {
                "ports": {"api": {"tcp": self.port, "from": ["peers"]}},
                "health": {"live": {"command": ["/usr/bin/test", "!", "-e", f"/etc/table/{STEP}.fails"]}},
                "join": {"post": "/members", "address": "api", "json": {}, "health-timeout": "1s"}},
        }[self.kind]


# The events happen to these.
BASES = [Service(kind, kind) for kind in KINDS]
DEPENDANTS = [Service(f"{relation}-{base.name}", "program", relation, base) for base in BASES for relation in RELATIONS]
# The other kinds as dependants, one step further down a chain. A step requires its own service already.
DEPENDANTS += [Service(f"far-{kind}", kind, "requires", DEPENDANTS[0]) for kind in KINDS if kind != "step"]
SERVICES = BASES + DEPENDANTS
