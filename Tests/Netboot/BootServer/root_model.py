"""What a boot root has to know of its machines, and the laws that follow from that.

The model takes names and cards from what is served, and keeps disks and orders itself. Where the laws allow either answer, a
fact is `None` until the root has shown its choice.
"""

import dataclasses

from booting import ARMED, DISK, IMAGE, SILENCE

NO_WIPE = "no machine is wiped unasked without an order for it that is unspent and has not expired"
KEEPS_DISK = "an installed machine boots its disk until it is armed, retired or disarmed by name"
NO_TRACE = "an order that ends unused leaves everything as it was"
ORDER_LASTS = "an order lasts until something ends it"
QUORUM = "an installed voter is not armed beside another voter"
ONLY_PUBLISH = "a key that may only publish changes no machine's state"
OBEYS = "a command does all that it is asked and no more, or it has a reason to do nothing"


class Broken(AssertionError):
    def __init__(self, law, fact):
        super().__init__(f"{law}, but {fact}")
        self.law = law


def demand(condition, law, fact):
    if not condition:
        raise Broken(law, fact)


@dataclasses.dataclass
class Order:
    nonce: str
    disk: str
    until: float
    is_claimed: bool = False
    may_end: bool = False


@dataclasses.dataclass
class Machine:
    cards: set
    is_installed: bool | None = False
    # What it boots without an order, and the law that says so.
    boots: str | None = IMAGE
    law: str = OBEYS
    order: Order | None = None
    nonces: frozenset = frozenset()
    is_half_installed: bool = False

    def install(self):
        self.is_installed, self.boots, self.law, self.is_half_installed = True, DISK, KEEPS_DISK, False

    def doubt(self):
        self.is_installed = self.boots = None

    def end_order(self):
        if self.order:
            self.order, self.law = None, NO_TRACE


class Model:
    def __init__(self):
        self.machines, self.retired = {}, {}
        # Names and cards that installed machines once had. The root may remember them, and need not.
        self.traces = set()

    def records(self, name, cards):
        return {known: machine for known, machine in self.machines.items() if known == name or machine.cards & cards}

    def heir(self, name, cards):
        """The machine that a node is once it is published."""
        records = self.records(name, cards)
        machine = Machine(cards)
        if len(records) == 1:
            (former,) = records.values()
            machine = dataclasses.replace(former, cards=cards)
            if name in records and cards == former.cards:
                return machine
            if former.order and cards <= former.cards:
                machine.order = dataclasses.replace(former.order, may_end=True)
            else:
                machine.end_order()
        elif records:
            machine.nonces = frozenset().union(*(record.nonces for record in records.values()))
            if any(record.is_installed for record in records.values()):
                machine.install()
            if any(record.is_installed is not False and record.boots != DISK for record in records.values()):
                machine.boots = None
            machine.is_half_installed = any(record.is_half_installed for record in records.values())
        if not machine.is_installed and self.traces & {name, *cards}:
            machine.doubt()
        # A card that an installed machine once had leads to a second record, and "installed" wins.
        if machine.boots != DISK and self.traces & cards.difference(*(record.cards for record in records.values())):
            machine.boots = None
        return machine

    def publish(self, nodes):
        """Takes the cards of all nodes that are served now."""
        heirs = {name: self.heir(name, cards) for name, cards in nodes.items()}
        for name, machine in self.machines.items():
            takers = {taker for taker, cards in nodes.items() if cards & machine.cards}
            left = machine.cards.difference(*nodes.values())
            is_renamed = bool(takers - self.machines.keys())
            if name not in nodes and left and not is_renamed and (machine.is_installed or machine.is_half_installed):
                heirs[name] = dataclasses.replace(machine, cards=left, order=None, boots=DISK if machine.is_installed else None)
        self.machines = heirs
        self.retired = {name: machine for name, machine in self.retired.items() if name not in nodes}

    def retire(self, name):
        machine = self.retired[name] = self.machines.pop(name)
        machine.end_order()
        self.traces -= {name, *machine.cards}

    def restore(self, nodes):
        """A rollback undoes `boot retire`."""
        for name in nodes.keys() & self.retired.keys():
            if not self.records(name, nodes[name]):
                self.machines[name] = self.retired.pop(name)

    def take_report(self, card, nonce, is_finished, name):
        # A machine that left the profiles during its installation is installed under the name that it had.
        if is_finished and not self.records(name, {card}):
            self.traces.add(name)
        for machine in self.machines.values():
            if nonce not in machine.nonces:
                continue
            is_present = machine.order and machine.order.nonce == nonce
            if is_finished and (is_present or card in machine.cards):
                machine.install()
            else:
                machine.doubt()
                machine.is_half_installed = True
            if is_present and is_finished:
                machine.order = None
            elif is_present:
                machine.order.is_claimed = True
            elif machine.order and is_finished:
                machine.order.may_end = True
        self.traces.add(card)

    def expire(self, now):
        for machine in self.machines.values():
            if machine.order and machine.order.until < now and not machine.order.is_claimed:
                machine.end_order()

    def judge(self, served):
        for name, machine in self.machines.items():
            for card in sorted(machine.cards):
                self.judge_card(f"{name} ({card})", machine, served[card])
            if machine.order:
                machine.order.may_end = False
            else:
                machine.law = KEEPS_DISK if machine.is_installed else OBEYS
            if machine.is_installed is not False:
                self.traces |= {name, *machine.cards}
        for card in set(served.scripts).difference(*(machine.cards for machine in self.machines.values())):
            demand(served[card].kind != ARMED, NO_WIPE, f"{card} is armed, and belongs to no machine")

    @staticmethod
    def judge_card(who, machine, boot):
        order = machine.order
        if boot.kind == ARMED:
            demand(order and order.nonce == boot.nonce, NO_WIPE, f"{who} boots an order that it does not have")
            demand(boot.words["test.disk"] == order.disk, NO_WIPE, f"{who} wipes another disk than {order.disk}")
            demand(boot.until <= order.until, NO_WIPE, f"{who} wipes after its order has expired")
            demand(boot.until == order.until, ORDER_LASTS, f"that of {who} expires early")
            return
        demand(not order or order.may_end, ORDER_LASTS, f"{who} gets {boot.kind}")
        machine.end_order()
        # Firmware that gets no answer goes on to the disk.
        if boot.kind == SILENCE or boot.node is None and machine.boots != DISK:
            return
        demand(machine.boots in (None, boot.kind), machine.law, f"{who} boots {boot.kind}")
        machine.boots = boot.kind
        if boot.kind == DISK:
            machine.is_installed = True
