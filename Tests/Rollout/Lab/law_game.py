"""An operator's days with lived-in hosts. After each move a witness describes the hosts, and the four laws are applied."""

import contextlib
import dataclasses
import functools
import json
import os
import random
import re
import shlex
import sys
import time
from collections.abc import Callable
from typing import Any

import host_witness
from host_witness import Facts
from lab import HERE, NODES, Lab, eventually
from law_exceptions import Past
from wishes import BOX_PORT, CHOICES, DAEMON, FLAWS, Wish

OFFERED = ("bc", "catatonit", "jq", "memcached", "nginx", "podman", "tree")
FLEET = "bare"
# What a hand does, and the subject that has to be in the release for it.
HANDS = {
    "edit": ("app", "echo by hand >/etc/app/config; systemctl kill --signal HUP {app}"),
    "replace": ("site", "sed -i 's/return 200/return 200 edited; #/; s/$/\\n}}/' /etc/nginx/sites-available/default; systemctl reload nginx"),
    "delete": ("names", "rm /etc/note"),
    "stop": ("app", "systemctl stop {app}"),
    "disable": ("app", "systemctl disable {app}"),
    "rights": ("app", "chmod 666 /etc/app/config"),
    "flush": ("firewall", "nft --file /etc/nftables.conf"),
    "sysctl": ("somaxconn", "echo 77 >/proc/sys/net/core/somaxconn"),
    "add": ("app", "echo mine >/etc/app/by-hand"),
    "follow": ("app", "[ ! -e /etc/app/peers ] || sed -i 's/^follow .*/follow another/' /etc/app/peers"),
    "empty": ("firewall", "nft flush table inet imagegen"),
}
TOUCHED = {"add": "/etc/app/by-hand"}
Differences = dict[str, tuple[Any, Any]]


@dataclasses.dataclass
class Breach:
    law: str
    move: str
    node: str
    fact: str
    wanted: Any
    found: Any

    def __str__(self) -> str:
        return f"{self.law}: after {self.move}: {self.node}: {self.fact} is {self.found!r:.300}, and not {self.wanted!r:.300}"


def unmet(wanted: Facts, found: Facts) -> Differences:
    return {fact: (value, found.get(fact)) for fact, value in wanted.items() if found.get(fact) != value}


def different(wanted: Facts, found: Facts) -> Differences:
    """No two starts of a unit have the same id, and the lists of packages' files only serve the exceptions."""
    return unmet({fact: wanted.get(fact) for fact in sorted({*wanted, *found}) if not fact.startswith(("run ", "contents "))}, found)


class Game:
    def __init__(self, cleanup: Callable[..., object], count: int = 1) -> None:
        self.nodes = dict(list(NODES.items())[:count])
        self.moves: list[str] = []
        self.breaches: list[Breach] = []
        self.wishes: dict[str, Wish] = {}  # by version
        self.wish, self.tokens, self.touched = Wish.plain(), [], set()
        self.seen: dict[str, Facts] = {}
        self.edits: set[tuple[str, str]] = set()  # each file that a hand has changed, with its content
        self.lab = Lab(HERE / "fleets" / FLEET, self.nodes, cleanup, offered=OFFERED)
        for node, address in self.nodes.items():
            (self.lab.profiles / f"nodes/{node}.yaml").write_text(json.dumps(
                {"node": node, "addresses": {"lan": address}, "access": {"ssh": address}}))
        self.keys = {user: self.lab.directory / user for user in ("ada", "grace")}
        for key in self.keys.values():
            self.lab.run(f"ssh-keygen -q -t ed25519 -N '' -C {key.name} -f {key}")
        self.public = {user: key.with_suffix(".pub").read_text().strip() for user, key in self.keys.items()}
        self.move_in()
        self.wish.write(self.lab.profiles, 1, self.public)
        self.set_token()
        self.lab.run(f"imagegen secrets {FLEET}")

    def move_in(self) -> None:
        script = (HERE / "lived-in/move-in.sh").read_text()
        for node in self.nodes:
            self.lab.on(node, f"bash -c {shlex.quote(script)} - {shlex.quote(self.public['ada'])}", text=DAEMON)
        self.boot()
        self.pins = " ".join(f"--pin {node}={self.lab.fingerprint(node)}" for node in self.nodes)
        self.before = {node: eventually(lambda node=node: "answer 9000" in (facts := self.look(node)) and facts) for node in self.nodes}

    def boot(self) -> None:
        self.lab.power_cycle(*self.nodes)
        for node in self.nodes:
            self.lab.on(node, "systemctl is-system-running --wait", check=False)

    def note(self, move: str) -> None:
        self.moves.append(move)
        if os.environ.get("VERBOSE"):
            print(f"\n# {move}", file=sys.stderr, flush=True)

    # The witness

    def look(self, node: str) -> Facts:
        self.seen[node] = host_witness.describe(functools.partial(self.lab.on, node), self.nodes[node], ["api.internal", *self.nodes],
                                                [80, 9000, 9001, BOX_PORT, *CHOICES["port"]], self.keys)
        # An edit that is in a release's way is renamed, and stays the hand's.
        self.touched |= {fact.removeprefix("file ") for fact, value in self.seen[node].items()
                         if (copy := re.fullmatch(r"(file .*)\.before-imagegen(\.\d+)?", fact)) and (copy[1], value) in self.edits}
        return self.seen[node]

    def demand(self, law: str, node: str, compare: Callable[[Facts], Differences]) -> None:
        """A daemon that nothing watches may still be starting, so what it answers is asked again."""
        for pause in 0, 0.5, 2, 5:
            time.sleep(pause)
            differences = compare(self.look(node))
            if not any(fact.startswith(("answer ", "unit ")) for fact in self.news(law, differences)):
                break
        self.record(law, node, differences)

    def news(self, law: str, differences: Differences) -> Differences:
        known = {breach.fact for breach in self.breaches if breach.law == law}
        return {fact: values for fact, values in differences.items() if fact not in known}

    def record(self, law: str, node: str, differences: Differences) -> None:
        self.breaches += [Breach(law, f"move {len(self.moves)}", node, fact, *values) for fact, values in self.news(law, differences).items()]

    def demand_equal(self, law: str, node: str, past: Callable[[Facts], Past]) -> None:
        def compare(facts: Facts) -> Differences:
            hosts = past(facts)
            return {fact: values for fact, values in different(hosts.other, hosts.host).items() if not hosts.excuse(fact)}
        self.demand(law, node, compare)

    # imagegen's word

    def ask(self, line: str) -> tuple[int, dict[str, Any]]:
        command = self.lab.start(f'imagegen {line} --format json >"$LAB/answer"')
        self.said = command.end(None)
        return command.process.returncode, json.loads((self.lab.directory / "answer").read_text() or "{}")

    def status(self) -> tuple[bool, dict[str, str | None]]:
        """Whether it has nothing to report, and the version that it names for each node."""
        status, answer = self.ask(f"status {FLEET}")
        self.helps = " ".join(finding.get("help", "") for finding in answer["diagnostics"])
        is_well = status == 0 and not any(finding["severity"] != "note" and "node" in finding for finding in answer["diagnostics"])
        return is_well, {node["name"]: node.get("version") for node in answer["nodes"]}

    def demand_release(self, node: str, version: str | None, tokens: list[str]) -> None:
        """The node has all that this release promises, with one of these secrets."""
        if version not in self.wishes:
            self.record("True", node, {"the version in status": (list(self.wishes), version)})
            return
        promises = [self.wishes[version].promises(self.before[node], token, {node: self.nodes[node]}) for token in tokens]
        self.demand("True", node, lambda facts: min((unmet(each, facts) for each in promises), key=len))

    def demand_whole(self) -> None:
        for node, version in self.status()[1].items():
            self.demand_release(node, version, self.tokens)

    def demand_plan(self, plan: dict[str, Any], tokens: list[str], version: str | None) -> None:
        """After status 0. `version` is that of the nodes for which the plan has none."""
        steps, versions = {step["name"]: step for step in plan["nodes"]}, self.status()[1]
        for node in self.nodes:
            step, earlier = steps.get(node, {}), self.seen[node]
            wanted = step.get("to") or version or versions[node]
            self.record("True", node, unmet({"the version in status": wanted}, {"the version in status": versions[node]}))
            self.demand_release(node, wanted, tokens)
            facts = self.seen[node]
            done = {f"restart of {name[4:]}": facts[name] != run for name, run in earlier.items() if name.startswith("run ") and name in facts}
            said = {name: name.split()[2] in step.get("restarts", ()) for name in done} if step.get("restartsKnown", True) else {}
            said |= {f"unit {name}": None for name in step.get("stops", ())}
            said |= {f"package {name}": "installed, manual" for name in step.get("packages", ())}
            self.record("True", node, unmet(said, facts | done))

    # The moves

    def write(self, wish: Wish) -> None:
        version = f"0.{len(self.wishes) + 1}.0"
        self.wishes[version] = wish
        wish.write(self.lab.profiles, len(self.wishes), self.public)

    def set_token(self) -> None:
        self.tokens.append(f"token-number-{len(self.tokens)}")
        self.lab.run(f"printf %s {self.tokens[-1]} | imagegen secrets set {FLEET}/token")

    def try_deploy(self) -> tuple[int, dict[str, Any]]:
        """The operator agrees when imagegen asks to replace the host's files, or edited ones, or to do without a twin for a new user."""
        skipped: set[str] = set()
        while True:
            status, answer = self.ask(f"deploy {FLEET} --yes {self.pins} {' '.join(sorted(skipped))}")
            said = json.dumps(answer.get("diagnostics"))
            offered = {*re.findall(r"--skip ND04[01]", said), *["--skip RO106"] * ("changes the user of the service" in said)} - skipped
            if status == 0 or not offered:
                return status, answer
            skipped |= offered

    def deploy(self) -> None:
        if list(self.wishes.values())[-1:] != [self.wish]:
            self.write(self.wish)
        status, answer = self.try_deploy()
        assert status == 0, f"a sound release was not taken: {json.dumps(answer.get('diagnostics'), indent=1)}\n{self.said}"
        self.pins = ""
        self.demand_plan(answer["plans"][0], self.tokens[-1:], list(self.wishes)[-1])

    def release(self, wish: Wish) -> None:
        self.note(f"release {wish.since(self.wish)}")
        self.wish = wish
        self.deploy()

    def new_secret(self) -> None:
        self.note("a new secret")
        self.set_token()
        self.deploy()

    def bad_release(self, wish: Wish, flaw: str) -> None:
        self.note(f"a release that fails at {flaw}: {wish.since(self.wish)}")
        self.write(Wish(wish.values | {"app": wish["app"] or "app"}, flaw))
        status, _ = self.try_deploy()
        self.record("True", "all nodes", unmet({"success of a bad release": False}, {"success of a bad release": status == 0}))
        self.demand_whole()

    def cut_off(self, wish: Wish, moment: str, delay: float, power: bool) -> None:
        self.note(f"a release whose {'power is cut' if power else 'deploy is killed'} {delay} s after '{moment}': {wish.since(self.wish)}")
        self.wish = wish
        self.write(wish)
        run = self.lab.start(f"exec imagegen deploy {FLEET} --yes --skip ND040 --confirm-within 15s").until(moment)
        time.sleep(delay)
        with contextlib.suppress(ProcessLookupError):
            run.kill()
        if power:
            self.boot()
        time.sleep(1)
        for node in self.nodes:
            eventually(lambda node=node: not (state := self.lab.state(node)).get("running") and "unconfirmed" not in state)
        self.demand_whole()

    def go_back(self) -> None:
        """imagegen may refuse, as it does for a revoked key."""
        self.note("rollback")
        status, answer = self.ask(f"rollback {FLEET} --yes")
        if status == 0:
            self.demand_plan(answer["plans"][0], self.tokens, None)
        else:
            self.demand_whole()
        self.write(self.wish)

    def by_hand(self, kind: str, then: Wish) -> None:
        """`status` either reports the edit, or the release holds in spite of it. Its help and a deploy make it hold."""
        self.note(f"by hand: {kind}; then release {then.since(self.wish)}")
        node, (subject, script) = next(iter(self.nodes)), HANDS[kind]
        version = self.status()[1][node]
        if self.wishes[version][subject]:
            earlier = self.seen[node]
            self.lab.on(node, "set -e; " + script.format(app=self.wishes[version]["app"]))
            self.touched |= {TOUCHED[kind]} if kind in TOUCHED else set()
            if self.status()[0]:
                self.demand_release(node, version, self.tokens)
            for help_line in re.findall(r"`(imagegen run [^`]*)`", self.helps):
                self.lab.run(help_line)
            self.edits |= {(fact, value) for fact, value in self.look(node).items() if fact.startswith("file ") and value != earlier.get(fact)}
        self.wish = then
        self.deploy()

    def reboot(self) -> None:
        self.note("reboot")
        earlier = dict(self.seen)
        self.boot()
        for node in self.nodes:
            self.demand("Lasting", node, functools.partial(different, earlier[node]))

    def remove(self) -> None:
        self.note("remove")
        for node in self.nodes:
            self.lab.run(f"imagegen remove {node} --yes")
            self.demand_equal("Reversible", node, lambda facts, node=node: Past(facts, self.before[node], self.touched, is_removed=True))
        self.reboot()

    def start_anew(self, veterans: dict[str, Facts]) -> None:
        self.note("new hosts that get only the last release")
        for node in self.nodes:
            self.lab.hosts("down", node)
        self.lab.hosts.add(self.nodes)
        self.move_in()
        self.deploy()
        for node in self.nodes:
            self.demand_equal("No memory", node, lambda facts, node=node: Past(veterans[node], facts, self.touched))

    def finish(self) -> None:
        self.note("the last release once more")
        self.deploy()
        veterans = dict(self.seen)
        self.reboot()
        if not os.environ.get("NO_REMOVE"):
            self.remove()
        self.start_anew(veterans)

    def report(self) -> str:
        return "\n".join([*map(str, self.breaches), *(f"  move {number}: {move}" for number, move in enumerate(self.moves, 1))])


def play(seed: int) -> str | None:
    """The report of a game in which a law was broken. A seed always gives the same moves; only the moment of a fault varies."""
    draw = random.Random(seed)
    with contextlib.ExitStack() as stack:
        game = Game(stack.callback, draw.choice((1, 1, 1, 2)))
        try:
            game.release(game.wish.changed(draw, 14))
            for _ in range(draw.randint(2, 9)):
                wish = game.wish.changed(draw, draw.choice((1, 3, 8)))
                draw.choice([
                    *[functools.partial(game.release, wish)] * 4,
                    *[functools.partial(game.by_hand, draw.choice(list(HANDS)), draw.choice((game.wish, wish)))] * 2,
                    functools.partial(game.bad_release, wish, draw.choice(FLAWS)),
                    *(functools.partial(game.cut_off, wish, draw.choice(("gets release", "switches", "switches")), draw.randrange(15) / 10, power)
                      for power in (False, True)),
                    game.go_back, game.new_secret, game.reboot])()
            game.finish()
        except AssertionError as error:
            return f"{game.report()}\nthe game could not go on: {error}"
        return game.report() if game.breaches else None
