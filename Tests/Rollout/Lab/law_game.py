"""An operator's days with lived-in hosts. After each move a witness describes the hosts, and the five laws are applied."""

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
from collections.abc import Callable, Iterator
from typing import Any

import host_witness
from host_witness import Facts
from lab import HERE, NODES, Lab, eventually
from law_exceptions import Past
from law_records import Place, Records, Shelf
from wishes import BACKUP, BOX_PORT, CHOICES, DAEMON, DIARY_PORT, FLAWS, PLACES, Wish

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
# When data would stay behind, the operator follows the help that keeps it, or starts empty. For a new host there is also "restore".
WAYS = ("keep", "keep", "empty")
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


def mentions(said: Any, place: Place) -> bool:
    return bool(re.search(rf"{re.escape(place.path)}(?![\w/])", json.dumps(said).replace("/var/lib/private/", "/var/lib/")))


class Game:
    def __init__(self, cleanup: Callable[..., object], count: int = 1) -> None:
        self.nodes = dict(list(NODES.items())[:count])
        self.moves: list[str] = []
        self.breaches: list[Breach] = []
        self.wishes: dict[str, Wish] = {}  # by version
        self.deployed = 0  # the sequence of the last deploy that has succeeded
        self.wish, self.tokens, self.touched = Wish.plain(), [], set()
        self.seen: dict[str, Facts] = {}
        self.edits: set[tuple[str, str]] = set()  # each file that a hand has changed, with its content
        self.lab = Lab(HERE / "fleets" / FLEET, self.nodes, cleanup, offered=OFFERED)
        self.records = Records(self.lab.on)
        self.archive = ""  # the last backup, in Base64
        self.saved: dict[str, set[int]] = {}  # the records that it has to have, by shelf
        self.before: dict[str, Facts] = {}
        self.keys = {user: self.lab.directory / user for user in ("ada", "grace", "editor")}
        for key in self.keys.values():
            self.lab.run(f"ssh-keygen -q -t ed25519 -N '' -C {key.name} -f {key}")
        self.public = {user: key.with_suffix(".pub").read_text().strip() for user, key in self.keys.items()}
        self.move_in(*self.nodes)
        self.wish.write(self.lab.profiles, 1, self.public, self.nodes)
        self.set_token()
        self.lab.run(f"imagegen secrets {FLEET}")

    def move_in(self, *nodes: str) -> None:
        script = (HERE / "lived-in/move-in.sh").read_text()
        for node in nodes:
            self.lab.on(node, f"bash -c {shlex.quote(script)} - {shlex.quote(self.public['ada'])}", text=DAEMON)
        self.boot(*nodes)
        self.pins = " ".join(f"--pin {node}={self.lab.fingerprint(node)}" for node in nodes)
        self.before |= {node: eventually(lambda node=node: "answer 9000" in (facts := self.look(node)) and facts) for node in nodes}

    def boot(self, *nodes: str) -> None:
        self.lab.power_cycle(*nodes)
        for node in nodes:
            self.lab.on(node, "systemctl is-system-running --wait", check=False)

    def note(self, move: str) -> None:
        self.moves.append(move)
        if os.environ.get("VERBOSE"):
            print(f"\n# {move}", file=sys.stderr, flush=True)

    # The witness

    def look(self, node: str) -> Facts:
        self.seen[node] = host_witness.describe(functools.partial(self.lab.on, node), self.nodes[node], ["api.internal", *self.nodes],
                                                [80, 9000, 9001, BOX_PORT, DIARY_PORT, *CHOICES["port"]], self.keys)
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
        for fact, values in self.news(law, differences).items():
            self.breaches.append(Breach(law, f"move {len(self.moves)}", node, fact, *values))
            if os.environ.get("VERBOSE"):
                print(f"\n# {self.breaches[-1]}", file=sys.stderr, flush=True)

    def demand_equal(self, law: str, node: str, past: Callable[[Facts], Past]) -> None:
        def compare(facts: Facts) -> Differences:
            hosts = past(facts)
            return {fact: values for fact, values in different(hosts.other, hosts.host).items() if not hosts.excuse(fact)}
        self.demand(law, node, compare)

    def demand_records(self) -> None:
        for node in self.nodes:
            self.record("Data is kept", node, self.records.audit(node))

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
        promises = [self.wishes[version].promises(self.before[node], token, node, self.nodes[node]) for token in tokens]
        self.demand("True", node, lambda facts: min((unmet(each, facts) for each in promises), key=len))

    def shelves(self, versions: dict[str, str | None]) -> dict[Place, Shelf]:
        return {place: shelf for node, version in versions.items() if version in self.wishes
                for place, shelf in self.wishes[version].shelves(node).items()}

    def demand_whole(self) -> None:
        versions = self.status()[1]
        for node, version in versions.items():
            self.demand_release(node, version, self.tokens)
        self.records.follow(self.shelves(versions))
        self.demand_records()

    def demand_data(self, answer: dict[str, Any], shelves: dict[Place, Shelf], is_rollback: bool) -> None:
        """For a way back, and for a new host that has no task to restore it, the plan only has to name the directory."""
        told = [answer["diagnostics"], [(step.get("leftData"), step.get("emptyData")) for step in answer["plans"][0]["nodes"]]]
        for old, new in self.records.moves(shelves):
            if old.is_lost:
                is_excused = not (self.wish["backup"] and self.wish.has_diary(new.node)) and mentions(told, new)
            else:
                is_excused = (is_rollback or (old.node == new.node and new in self.records.owed)) and mentions(told, old)
            if is_excused:
                self.records.given_up.add(old)
        for old, shelf in self.records.shelves.items():
            if shelf.is_declared and not old.is_lost and old not in shelves and not mentions(told, old):
                self.record("Data is kept", old.node, {"what the plan leaves behind": (old.path, told[1])})
        self.records.follow(shelves)
        self.demand_records()

    def demand_plan(self, answer: dict[str, Any], tokens: list[str], version: str | None) -> None:
        """After status 0. `version` is that of the nodes for which the plan has none; a rollback has no such version."""
        steps, versions = {step["name"]: step for step in answer["plans"][0]["nodes"]}, self.status()[1]
        for node in self.nodes:
            step, earlier = steps.get(node, {}), self.seen[node]
            wanted = step.get("to") or version or versions[node]
            self.record("True", node, unmet({"the version in status": wanted}, {"the version in status": versions[node]}))
            self.demand_release(node, wanted, tokens)
            facts = self.seen[node]
            done = {f"restart of {name[4:]}": facts[name] != run for name, run in earlier.items() if name.startswith("run ") and name in facts}
            # The watch for a service's mounts restarts with that service, which the plan names.
            said = {name: name.split()[2].removeprefix("imagegen-mounts@") in step.get("restarts", ())
                    for name in done if step.get("restartsKnown", True)}
            said |= {f"unit {name}": None for name in step.get("stops", ())}
            said |= {f"package {name}": "installed, manual" for name in step.get("packages", ())}
            self.record("True", node, unmet(said, facts | done))
        self.demand_data(answer, self.shelves(versions), is_rollback=version is None)

    # The moves

    def write(self, wish: Wish) -> None:
        version = f"0.{len(self.wishes) + 1}.0"
        self.wishes[version] = wish
        wish.write(self.lab.profiles, len(self.wishes), self.public, self.nodes)

    def set_token(self) -> None:
        self.tokens.append(f"token-number-{len(self.tokens)}")
        self.lab.run(f"printf %s {self.tokens[-1]} | imagegen secrets set {FLEET}/token")

    def keep_data(self, helps: str) -> bool:
        """Follows the help of a refusal, if it offers a way to keep the data."""
        if (path := re.search(r"state: \{data: \{path: ([\w/]+)\}\}", helps)) and path[1] != self.wish["path"]:
            self.wish = self.wish.but(path=path[1])
            self.write(self.wish)
            return True
        lines = re.findall(r"`(imagegen run [^`]*)`", helps)
        for line in lines:
            self.lab.run(f"set -o pipefail; {line}")
        for node in self.nodes if lines else ():
            # The commands set an older copy aside, with its records. That is the work of a hand.
            self.touched |= {fact.removeprefix("rights ") for fact in self.look(node) if re.match(r"rights /(var/lib|opt)/.*\.old\b", fact)}
            for place in self.wish.shelves(node):
                if mentions(lines, Place(node, f"{place.path}.old")):
                    self.records.owed.pop(place, None)
        return bool(lines)

    def agree(self, refusals: list[dict[str, Any]], way: str) -> str:
        """The option that answers these refusals. The operator gives up only what they name, and never what was to be kept."""
        shelves = self.shelves(dict.fromkeys(self.nodes, list(self.wishes)[-1]))
        restores = way == "restore" and "--restore" in json.dumps(refusals)
        if way in ("empty", "restore"):
            self.records.given_up |= {old for old, new in self.records.moves(shelves) if mentions(refusals, new if old.is_lost else old)}
        if restores:
            for place, shelf in self.wish.shelves(self.wish["home"]).items():
                self.records.owed[place] |= self.saved.get(shelf.name, set())
        return "--restore" if restores else "--start-empty"

    def try_deploy(self, way: str = "empty") -> tuple[int, dict[str, Any]]:
        """The operator agrees when imagegen asks to replace files, to close a listener's port, or to do without a twin for a new user."""
        options: set[str] = set()
        followed: set[str] = set()
        while True:
            status, answer = self.ask(f"deploy {FLEET} --yes {self.pins} {' '.join(sorted(options))}")
            said = json.dumps(answer.get("diagnostics"))
            offered = {*re.findall(r"--skip ND0(?:4[01]|68)", said), *["--skip RO106"] * ("changes the user of the service" in said)}
            # Every host comes with a ledger of its own, which the operator keeps.
            if set(re.findall(r"ND066: ([^:]+):", said)) == {"/var/lib/ledger"}:
                offered.add("--skip ND066")
            refusals = [each for each in answer.get("diagnostics", ()) if each["severity"] == "error" and "--start-empty" in json.dumps(each)]
            if refusals:
                helps = " ".join(each["help"] for each in refusals)
                assert helps not in followed, f"the help has not helped: {helps}"
                if way == "keep" and self.keep_data(helps):
                    followed.add(helps)
                    continue
                offered.add(self.agree(refusals, way))
            if status == 0 or offered <= options:
                return status, answer
            options |= offered

    def deploy(self, way: str = "empty") -> None:
        if list(self.wishes.values())[-1:] != [self.wish]:
            self.write(self.wish)
        status, answer = self.try_deploy(way)
        assert status == 0, f"a sound release was not taken: {json.dumps(answer.get('diagnostics'), indent=1)}\n{self.said}"
        self.pins, self.deployed = "", len(self.wishes)
        self.demand_plan(answer, self.tokens[-1:], list(self.wishes)[-1])

    def release(self, wish: Wish) -> None:
        self.note(f"release {wish.since(self.wish)}")
        self.wish = wish
        self.deploy()

    def catch_up(self) -> None:
        """Tasks come from the profiles, which are ahead of the nodes after a rollback or a failure."""
        if self.deployed != len(self.wishes):
            self.deploy()

    def relocate(self, way: str, **place: str | None) -> None:
        self.note(f"the diary gets {place}, and the operator answers '{way}'")
        self.catch_up()
        self.wish = self.wish.but(**place)
        self.deploy(way)

    def export(self) -> None:
        self.note("a task writes a record beside the diary's program")
        self.catch_up()
        place, number = Place(self.wish["home"], f"/opt/{self.wish['diary']}/lib"), next(self.records.numbers)
        self.lab.run(f"imagegen run {place.node} export -- {number}")
        self.records.acknowledge(place, [number])
        self.touched.add(f"{place.path}/record-{number}")

    def back_up(self) -> None:
        self.note("a backup")
        self.catch_up()
        node = self.wish["home"]
        self.lab.run(f"imagegen run {node} save")
        self.archive = self.lab.on(node, f"set -o pipefail; tar -cP {BACKUP} | base64")
        self.saved = {shelf.name: set(self.records.owed[place]) for place, shelf in self.wish.shelves(node).items() if shelf.is_declared}
        found = {int(word) for word in self.lab.on(node, f"grep -rh '' {BACKUP}", check=False).split()}
        if (wanted := set().union(*self.saved.values())) - found:
            self.record("Data is kept", node, {"the records in the backup": (sorted(wanted), sorted(found))})

    def renew(self, *nodes: str) -> None:
        for node in nodes:
            self.lab.hosts("down", node)
            self.records.lose(node)
        self.lab.hosts.add({node: self.nodes[node] for node in nodes})
        self.move_in(*nodes)
        if self.archive:
            self.lab.on(self.wish["home"], "base64 -d | tar -xP", text=self.archive)
        self.deploy("restore" if self.archive else "empty")

    def replace_host(self) -> None:
        self.note("the diary's host dies, and a new one takes its place")
        self.catch_up()
        self.renew(self.wish["home"])

    @contextlib.contextmanager
    def full_disks(self) -> Iterator[None]:
        """The hosts of a lab have their files in one tmpfs, so all their disks are full at once."""
        own, node = self.lab.hosts.directory / "out/.lab", self.wish["home"]
        resize = f"nsenter --target $(<{own}/keeper) --user --mount mount --options-mode ignore -o remount,size={{}}k {own}/memory"
        size, used = map(int, self.lab.on(node, "df -k --output=size,used /").split()[2:])
        self.lab.run(resize.format(used + 4096))
        self.lab.on(node, "! head -c 1G /dev/zero >/var/tmp/ballast")
        yield
        self.lab.on(node, "rm /var/tmp/ballast")
        self.lab.run(resize.format(size))

    def release_on_full_disks(self, wish: Wish) -> None:
        self.note(f"on full disks, release {wish.since(self.wish)}")
        self.wish = wish
        self.write(wish)
        with self.full_disks():
            self.try_deploy()
        self.demand_whole()

    def go_back_on_full_disks(self) -> None:
        """A rollback that fails has to have another reason, so it also fails with room."""
        self.note("on full disks, rollback")
        with self.full_disks():
            status, answer = self.ask(f"rollback {FLEET} --yes")
        if status == 0:
            self.demand_plan(answer, self.tokens, None)
            self.write(self.wish)
            return
        self.demand_whole()
        if self.go_back():
            self.record("True", "all nodes", {"what stops a rollback on full disks": (None, answer.get("diagnostics"))})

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
        run = self.lab.start(f"exec imagegen deploy {FLEET} --yes --skip ND040 --skip ND068 --start-empty --confirm-within 15s").until(moment)
        self.records.given_up |= set(self.records.shelves)
        time.sleep(delay)
        with contextlib.suppress(ProcessLookupError):
            run.kill()
        if power:
            self.boot(*self.nodes)
        time.sleep(1)
        for node in self.nodes:
            eventually(lambda node=node: not (state := self.lab.state(node)).get("running") and "unconfirmed" not in state)
        self.demand_whole()

    def go_back(self) -> bool:
        """imagegen may refuse, as it does for a revoked key."""
        self.note("rollback")
        status, answer = self.ask(f"rollback {FLEET} --yes")
        if status == 0:
            self.demand_plan(answer, self.tokens, None)
        else:
            self.demand_whole()
        self.write(self.wish)
        return status == 0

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
        self.boot(*self.nodes)
        for node in self.nodes:
            self.demand("Lasting", node, functools.partial(different, earlier[node]))
        self.demand_records()

    def remove(self) -> None:
        self.note("remove")
        for node in self.nodes:
            self.lab.run(f"imagegen remove {node} --yes")
            self.demand_equal("Reversible", node, lambda facts, node=node: Past(facts, self.before[node], self.touched, is_removed=True))
        self.records.follow({place: shelf for node in self.nodes for place, shelf in Wish.plain().shelves(node).items()})
        self.reboot()

    def start_anew(self, veterans: dict[str, Facts]) -> None:
        self.note("new hosts that get only the last release")
        self.renew(*self.nodes)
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


def second_year(game: Game, draw: random.Random, wish: Wish) -> Callable[[], object]:
    """A move that concerns the diary's data."""
    places = [{subject: value} for subject, values in (PLACES | {"home": list(game.nodes) * 3}).items()
              for value in values if value != game.wish[subject]]
    grown = game.wish.changed(draw, draw.choice((1, 2)), ("writer", "tree", "uploads", "backup"))
    return draw.choice([
        *[functools.partial(game.relocate, draw.choice(WAYS), **draw.choice(places))] * 4,
        *[functools.partial(game.release, grown)] * 2, functools.partial(game.bad_release, grown, "crash"),
        *[game.export, game.back_up] * 2, game.replace_host, game.go_back,
        functools.partial(game.release_on_full_disks, wish), game.go_back_on_full_disks])


def play(seed: int) -> str | None:
    """The report of a game in which a law was broken. A seed always gives the same moves; only the moment of a fault varies."""
    draw = random.Random(seed)
    with contextlib.ExitStack() as stack:
        game = Game(stack.callback, draw.choice((1, 1, 2)))
        try:
            game.release(game.wish.changed(draw, 16).but(diary="diary"))
            for _ in range(draw.randint(3, 12)):
                wish = game.wish.changed(draw, draw.choice((1, 3, 8)))
                draw.choice([
                    *[functools.partial(game.release, wish)] * 4,
                    *[functools.partial(game.by_hand, draw.choice(list(HANDS)), draw.choice((game.wish, wish)))] * 2,
                    functools.partial(game.bad_release, wish, draw.choice(FLAWS)),
                    *(functools.partial(game.cut_off, wish, draw.choice(("gets release", "switches", "switches")), draw.randrange(15) / 10, power)
                      for power in (False, True)),
                    *[second_year(game, draw, wish)] * 12,
                    game.go_back, game.new_secret, game.reboot])()
            game.finish()
        except AssertionError as error:
            return f"{game.report()}\nthe game could not go on: {error}"
        return game.report() if game.breaches else None
