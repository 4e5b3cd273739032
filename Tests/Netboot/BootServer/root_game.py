"""A seeded game: two checkouts and CI work on one boot root, while machines report, time passes and commands are killed."""

import collections
import copy
import itertools
import json
import math
import random

from booting import ARMED, DISK, IMAGE, Served
from office import DAY, HOUR, Fleet, Node, mac
from root_model import KEEPS_DISK, NO_WIPE, OBEYS, ONLY_PUBLISH, QUORUM, Model, Order, demand

VOTERS = ("v1", "v2", "v3")
# So few that a name soon comes back for another machine.
NAMES = ("a", "b", "c", "d", "e")
MOVES = {"publish": 5, "publish_one": 2, "publish_from_ci": 3, "arm": 7, "arm_all": 1, "disarm": 2, "disarm_all": 1,
         "mark_installed": 1, "retire": 1, "roll_back": 2, "collect": 0.3, "look": 1, "claim": 4, "finish": 4,
         "read_log": 3, "wait": 2}
EDITS = ("rename", "swap_names", "change_card", "add_card", "move_card", "change_disk", "add_node", "remove_node", "revise")
FATAL_CALLS = {"/^rename": 4, "/sync": 6, "/^symlink": 1, "/^link": 8, "/^mkdir": 8, "write": 20}


class Checkout:
    """The newest profiles, and the edits that operators make."""

    def __init__(self, dice, **settings):
        self.dice, self.numbers = dice, itertools.count(1)
        self.nodes = {name: Node.number(next(self.numbers)) for name in VOTERS + NAMES[:2]}
        self.fleet = Fleet(self.nodes, voters=VOTERS, **settings)

    def node(self):
        return self.dice.choice(list(self.nodes.values()))

    def name(self, is_used):
        return self.dice.choice([name for name in NAMES if (name in self.nodes) == is_used])

    def rename(self):
        new, old = self.name(is_used=False), self.name(is_used=True)
        self.nodes[new] = self.nodes.pop(old)

    def swap_names(self):
        one, other = self.dice.sample(list(self.nodes), 2)
        self.nodes[one], self.nodes[other] = self.nodes[other], self.nodes[one]

    def change_card(self):
        self.node().cards[0] = mac(next(self.numbers))

    def add_card(self):
        self.node().cards[1:] = [mac(next(self.numbers))]

    def move_card(self):
        giver, taker = self.dice.sample(list(self.nodes.values()), 2)
        taker.cards[1:] = [giver.cards.pop()]
        giver.cards = giver.cards or [mac(next(self.numbers))]

    def change_disk(self):
        self.node().disk = f"d{next(self.numbers)}"

    def add_node(self):
        if len(self.nodes) < len(VOTERS + NAMES) - 1:
            node = Node.number(next(self.numbers))
            node.address = min({Node.number(n).address for n in range(1, 9)} - {n.address for n in self.nodes.values()})
            self.nodes[self.name(is_used=False)] = node

    def remove_node(self):
        if len(self.nodes) > len(VOTERS) + 1:
            del self.nodes[self.name(is_used=True)]

    def revise(self):
        self.node().edition += 1


class Game:
    def __init__(self, office, seed, moves=MOVES, edits=EDITS, kills=0.1, **settings):
        self.office, self.seed, self.moves, self.edits, self.kills = office, seed, moves, edits, kills
        self.dice, self.model = random.Random(seed), Model()
        settings = {"formed": seed % 2 == 0} | settings
        self.checkout = Checkout(self.dice, **settings)
        self.older = copy.deepcopy(self.checkout.fleet)
        # The program of 0.3.0, which earlier.py plays with, lets no order expire.
        self.ends_orders = settings.get("version") != "0.3.0"
        self.guards_voters = self.ends_orders or settings["formed"]
        self.installing, self.spent, self.unread = {}, set(), []
        self.story, self.counts = [], collections.Counter()
        # What sshd does with CI's key.
        office.script("bin/ssh", f"exec imagegen boot receive --to {office.root} --only publish --fleet rack")
        office.check_out(self.older)
        # With discovery, a machine that the root has forgotten boots the image.
        office.run(office.line("publish --all" + (" --discover 10.9.200.1-10.9.200.99" if seed % 4 else "")))
        self.served, self.voters_cards = Served(office.root), set()
        self.model.publish(self.served.cards())

    def play(self, count):
        try:
            for _ in range(count):
                self.office.now += 61
                self.voters_cards |= {card for card, boot in self.served.scripts.items() if boot.node in VOTERS}
                (move,) = self.dice.choices(list(self.moves), list(self.moves.values()))
                getattr(self, move if self.served.cards() else "publish")()
                self.model.judge(self.served)
                self.counts["moves"] += 1
        except AssertionError as error:
            error.add_note("\n".join([f"The moves of seed {self.seed}:", *self.story]))
            raise
        return self.counts

    def command(self, words, may_refuse=False, to=None, writes=True, reports=()):
        """Runs imagegen, and sometimes kills it. Returns whether the command took effect."""
        line, before = self.office.line(words, to), self.served
        call = self.dice.choice(list(FATAL_CALLS))
        fault = f"{call}:signal=KILL:when={self.dice.randint(1, FATAL_CALLS[call])}"
        is_traced = writes and self.dice.random() < self.kills
        if is_traced:
            line = f"strace -f -o trace -e trace={call} -e inject={fault} {line}"
        status, self.said = self.office.attempt(line)
        is_killed = is_traced and "killed by SIGKILL" in (self.office.path / "trace").read_text()
        outcome = "killed" if is_killed else "refused" if status else "done"
        self.served = Served(self.office.root)
        self.counts[outcome] += 1
        self.story.append(f"{'CI: ' if to else ''}{words}: {outcome}; generation {int(self.served.generation)} has " + " ".join(
            f"{boot.node}:{card[-2:]}={(boot.nonce or boot.kind.split()[1])[:5]}" for card, boot in self.served.scripts.items()))
        has_written = self.served.generation != before.generation
        if outcome == "refused":
            demand(may_refuse and status in (1, 2, 3) and not has_written, OBEYS, f"it ended with {status}:\n{self.said}")
        if status and not has_written:
            demand(self.served.scripts == before.scripts, OBEYS, "it failed and changed a script")
            return False
        for report in reports:
            self.model.take_report(*report)
        self.had_orders = {name for name, machine in self.model.machines.items() if machine.order}
        if self.ends_orders and words.startswith("boot reports"):
            self.model.expire(self.office.now)
        return True

    # Publishing

    def profiles(self, edits):
        """Checks out the older profiles, or the newest after some edits."""
        if self.dice.random() < 0.15:
            self.older = copy.deepcopy(self.checkout.fleet)
        for edit in self.dice.choices(self.edits, k=self.dice.choice(edits)):
            getattr(self.checkout, edit)()
        fleet = self.older if self.dice.random() < 0.25 else self.checkout.fleet
        self.office.check_out(fleet)
        self.story.append("  profiles: " + " ".join(
            f"{name}:{'+'.join(card[-2:] for card in node.cards)},{node.disk}" for name, node in sorted(fleet.nodes.items())))
        return fleet.nodes

    def clashes(self, nodes):
        """Whether the root has a card or an address of these nodes under another name."""
        return any(boot.node not in (name, None) and (card in node.cards or node.address in self.served.leases.get(card, ()))
                   for name, node in nodes.items() for card, boot in self.served.scripts.items())

    def published(self, nodes, is_whole):
        self.model.publish(self.served.cards())
        for name, node in nodes.items():
            boot = self.served[node.cards[0]]
            demand(boot.node == name and (boot.kind == DISK or boot.words["test.edition"] == str(node.edition)),
                   OBEYS, f"{name} is not served as its profile says")
        for name, machine in self.model.machines.items():
            if machine.order and (nodes[name].disk != machine.order.disk if name in nodes else is_whole):
                machine.end_order()

    def publish(self):
        nodes = self.profiles(edits=(0, 1, 1, 2))
        if self.command("publish --all"):
            self.published(nodes, is_whole=True)

    def publish_one(self):
        name, node = self.dice.choice(list(self.profiles(edits=(0, 1)).items()))
        if self.command(f"publish {name}", may_refuse=self.clashes({name: node})):
            self.published({name: node}, is_whole=False)

    def publish_from_ci(self):
        nodes, before = self.profiles(edits=(0, 1)), self.served
        if not self.command("publish --all", may_refuse=self.clashes(nodes), to=f"ci@pxe.invalid:{self.office.root}"):
            return
        for name, machine in self.model.machines.items():
            for card in machine.cards:
                old, new = before[card], self.served[card]
                if machine.order:
                    demand(new == old, ONLY_PUBLISH, f"the armed {name} has another script")
                elif old.kind == DISK and (card in before.scripts or machine.is_installed) or old.kind == IMAGE and old.node and new.node:
                    demand(new.kind == old.kind, ONLY_PUBLISH, f"{name} ({card}) gets {new.kind}")
        self.model.publish(self.served.cards())

    def roll_back(self):
        if self.command("boot rollback", may_refuse=int(self.served.generation) == 1):
            self.model.restore(self.served.cards())
            self.model.publish(self.served.cards())
            # The former profile may name another disk, which only an armed machine's script would show.
            for machine in self.model.machines.values():
                if machine.order:
                    machine.order.may_end = True

    # Orders

    def arm(self):
        nodes = dict(self.dice.sample(list(self.profiles(edits=(0, 0, 0, 1)).items()), self.dice.choice((1, 1, 2))))
        self.give_orders(" ".join(nodes), nodes, is_whole=False, spares=False)

    def arm_all(self):
        spares = self.dice.random() < 0.8
        self.give_orders("--all" if spares else "--all --again", self.profiles(edits=(0, 1)), is_whole=True, spares=spares)

    def give_orders(self, words, nodes, is_whole, spares):
        option, lasts = self.dice.choice([("", DAY if self.ends_orders else math.inf)] * 2
                                         + [(" --expires 2h", 2 * HOUR), (" --expires never", math.inf)])
        is_guarded = self.guards_voters
        if is_guarded and nodes.keys() & VOTERS and self.dice.random() < 0.2:
            option, is_guarded = option + " --interrupt kv", False
        heirs = self.model.machines | {name: self.model.heir(name, set(node.cards)) for name, node in nodes.items()}
        # A machine that gets a voter's card may be that voter.
        owned = self.served.cards()
        voters = {*VOTERS} | {name for name, node in nodes.items() if self.voters_cards & {*node.cards} - owned.get(name, set())}
        busy = {name for name in heirs.keys() & voters if name in nodes or heirs[name].order or heirs[name].is_half_installed}
        is_risky = any(heirs[name].is_installed is not False and busy - {name} for name in nodes.keys() & voters)
        if not self.command(f"boot arm {words} --yes{option}", is_guarded and is_risky or not is_whole and self.clashes(nodes)):
            return
        self.published(nodes, is_whole)
        armed_voters = {name for name, kind in self.served.kinds().items() if kind == ARMED and name in VOTERS}
        for name, node in nodes.items():
            machine, boot = self.model.machines[name], self.served[node.cards[0]]
            former = machine.order if machine.order and machine.order.nonce == boot.nonce else None
            if spares and machine.is_installed and not machine.order:
                demand(boot.kind != ARMED, KEEPS_DISK, f"--all has armed {name}")
            if spares and machine.is_installed is not False and (boot.kind != ARMED or former and former.until == boot.until):
                continue
            demand(boot.kind == ARMED, OBEYS, f"{name} is not armed")
            demand(former or boot.nonce not in machine.nonces, NO_WIPE, f"{name} has an order again that had ended")
            if is_guarded and name in VOTERS and machine.is_installed and not machine.order:
                demand(armed_voters == {name}, QUORUM, f"{sorted(armed_voters)} are armed")
            machine.order = Order(boot.nonce, node.disk, self.office.now + lasts, bool(former and former.is_claimed))
            machine.nonces |= {boot.nonce}
            self.counts["orders"] += 1

    def pick(self):
        name = self.dice.choice(sorted(self.served.cards()))
        return name, self.model.machines[name]

    def disarm(self):
        name, machine = self.pick()
        if self.command(f"boot disarm {name}"):
            if name not in self.had_orders:
                machine.boots = IMAGE
            machine.end_order()

    def disarm_all(self):
        if self.command(f"boot disarm {self.dice.choice(('--all', 'rack'))}"):
            for machine in self.model.machines.values():
                machine.end_order()

    def mark_installed(self):
        name, machine = self.pick()
        if self.command(f"boot installed {name}"):
            machine.end_order()
            machine.install()

    def retire(self):
        name, _ = self.pick()
        if self.command(f"boot retire {name}"):
            demand(name not in self.served.cards(), OBEYS, f"{name} is still served")
            self.model.retire(name)

    def collect(self):
        self.command("boot collect", writes=False)

    def look(self):
        before = self.served.generation
        self.command("boot list --format json", writes=False)
        demand(self.served.generation == before, OBEYS, "it wrote a generation")
        for listed in json.loads(self.said)["machines"]:
            if machine := self.model.machines.get(listed.get("name", "").removeprefix("rack/")):
                demand(machine.is_installed in (None, listed["installed"]), KEEPS_DISK, f"the list has {listed}")

    # Machines and time

    def claim(self):
        """An armed machine boots and begins to wipe its disk."""
        able = [(card, boot) for card, boot in self.served.scripts.items()
                if boot.kind == ARMED and self.office.now <= boot.until and boot.nonce not in self.spent]
        if not able:
            return self.arm()
        card, boot = self.dice.choice(able)
        for other in self.served.cards()[boot.node]:
            self.installing.pop(other, None)
        number = f"{self.dice.getrandbits(64):016x}"
        self.installing[card] = boot, number
        what, values = self.dice.choice([
            ("claimed", {"nonce": boot.nonce}), ("stage", {"mac": card, "stage": "claimed"}),
            ("fit", {"fit": "yes", "mac": card, "mark": f"{boot.nonce}.{number}.installing."})])
        self.tell(card, boot, what, values)

    def finish(self):
        if not self.installing:
            return self.claim()
        card = self.dice.choice(list(self.installing))
        boot, number = self.installing.pop(card)
        self.spent.add(boot.nonce)
        self.counts["installations"] += 1
        self.tell(card, boot, "installed", {"nonce": boot.nonce, "number": number})

    def tell(self, card, boot, what, values):
        self.story.append(f"{boot.node}:{card[-2:]} reports `{what}` for the order {boot.nonce[:5]}")
        self.office.report(boot.node, what, **values)
        self.unread.append((card, boot.nonce, what == "installed", boot.node))
        if self.dice.random() < 0.6:
            self.read_log()

    def read_log(self):
        """The whole log is read each time, as after a restart of the service, until it is rotated."""
        if self.command("boot reports access.log", reports=self.unread):
            # A rollback can bring back the machine that a report was about.
            known = {nonce for machine in self.model.machines.values() for nonce in machine.nonces}
            self.unread = [report for report in self.unread if report[1] not in known]
            if self.dice.random() < 0.05:
                self.unread = []
                self.story.append("the log is rotated")
                self.office.log.write_text("")

    def wait(self):
        hours = self.dice.choice((1, 3, 23, 25, 24 * 40))
        self.story.append(f"{hours} hours pass")
        self.office.now += hours * HOUR
