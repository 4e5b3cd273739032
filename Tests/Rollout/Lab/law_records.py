"""The fifth law's books: which numbered records the apps have acknowledged, and where each has to be served."""

import collections
import itertools
from collections.abc import Callable, Iterable
from typing import NamedTuple

# For a host's bash. `ask PORT QUERY` prints an app's records as one line, which is empty if the app does not answer.
# The builtin printf would send each line by itself, and the apps read once.
ASK = r"""ask() {
  echo : $({ env printf 'GET /cgi-bin/records?%s HTTP/1.0\r\n\r\n' "$2" >&0; timeout 60 grep -x '[0-9]*'; } <>"/dev/tcp/127.0.0.1/$1")
}"""
# By content, so that neither a link nor an empty file passes for a record.
SEARCH = "echo : $(grep -rhs --include='record-*' '' /var/lib /opt /srv)"


class Shelf(NamedTuple):
    """What an app's users know as one collection of records, under whatever name, path and node it is."""

    name: str
    variable: str  # with which the app gets the directory
    port: int
    is_declared: bool = True  # Profiles know the directory as data, so plans name it and backups have it.
    is_writable: bool = True


class Place(NamedTuple):
    node: str
    path: str
    is_lost: bool = False  # with its host


class Records:
    def __init__(self, console: Callable[[str, str], str]) -> None:
        self.console, self.numbers = console, itertools.count(1)
        self.shelves: dict[Place, Shelf] = {}  # of the active releases
        self.owed: dict[Place, set[int]] = collections.defaultdict(set)
        self.on_disk: dict[str, set[int]] = collections.defaultdict(set)
        self.given_up: set[Place] = set()  # The operator has agreed to go on without these.

    def acknowledge(self, place: Place, numbers: Iterable[int]) -> None:
        self.owed[place].update(numbers)
        self.on_disk[place.node].update(numbers)

    def lose(self, node: str) -> None:
        """The disk is gone. Its records are owed until they are given up."""
        self.on_disk[node].clear()
        for place in [place for place in self.owed if place.node == node and not place.is_lost]:
            numbers, shelf, lost = self.owed.pop(place), self.shelves.pop(place, None), place._replace(is_lost=True)
            if shelf and shelf.is_declared:
                self.owed[lost], self.shelves[lost] = numbers, shelf

    def moves(self, shelves: dict[Place, Shelf]) -> list[tuple[Place, Place]]:
        return [(old, new) for old, new in itertools.product(self.shelves, shelves)
                if old not in shelves and new not in self.shelves and self.shelves[old].name == shelves[new].name]

    def follow(self, shelves: dict[Place, Shelf]) -> None:
        """Records are owed wherever their shelf goes."""
        for old, new in self.moves(shelves):
            if old not in self.given_up:
                self.owed[new] |= self.owed[old]
        self.shelves, self.given_up = shelves, set()

    def audit(self, node: str) -> dict[str, tuple[list[int], list[int]]]:
        """Gives each app a new record, and returns the wanted and the found records wherever one is missing."""
        shelves = {place: shelf for place, shelf in self.shelves.items() if place.node == node}
        new = {place: next(self.numbers) for place, shelf in shelves.items() if shelf.is_writable}
        questions = [f"ask {shelf.port} {shelf.variable}={new.get(place, '')}" for place, shelf in shelves.items()]
        said = self.console(node, "\n".join([ASK, *questions, SEARCH]))
        *answers, stored = ({int(word) for word in line.split()[1:]} for line in said.splitlines())
        found = {"the records on the disk": (self.on_disk[node], stored)}
        for (place, shelf), served in zip(shelves.items(), answers, strict=True):
            wanted = self.owed[place] | ({new[place]} if place in new else set())
            found[f"the records of {shelf.name}"] = wanted, served
            self.acknowledge(place, wanted & served)
        return {fact: (sorted(wanted), sorted(there)) for fact, (wanted, there) in found.items() if wanted - there}
