"""Gives random hosts to imagegen and to systemd, and compares their verdicts. Needs root.

They agree if imagegen reports an error for an ordering cycle exactly when systemd finds a cycle in the boot. An error about
the start of another unit, such as the mount behind an automount, is judged by a boot that starts this unit too.
"""

import argparse
import re
import sys
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

import trees
from judge import Edge, Judge, Verdict
from linting import Linter, Mode, boot_errors
from random_hosts import random_host
from trees import Tree

# These are active before the boot, or are only started by a shutdown, so they are in no cycle of a boot.
BYSTANDERS = {"-.mount", "-.slice", "system.slice", "shutdown.target", "umount.target"}


@dataclass(frozen=True)
class Disagreement:
    seed: int
    mode: Mode
    tree: Tree
    verdict: Verdict
    findings: list[dict]

    @property
    def kind(self) -> str:
        if not self.verdict.cycle:
            return "false error"
        return "cycle that is no error" if self.findings else "missed cycle"

    @property
    def sources(self) -> str:
        """Names the tables that the host has."""
        return " and ".join(name for name in ("fstab", "crypttab") if f"etc/{name}" in self.tree) or "units only"

    def __str__(self) -> str:
        findings = [f"{finding['severity']} {finding['code']}: {finding['message']}" for finding in self.findings]
        return "\n".join([
            f"=== seed {self.seed}, {self.mode.value}: {self.kind}",
            trees.describe(self.tree),
            *(f"systemd: {line}" for line in self.verdict.cycle or ["no cycle"]),
            *(f"imagegen: {line}" for line in findings or ["no cycle"]),
        ])


def find_disagreements(linter: Linter, seed: int, verdict: Verdict, modes: list[Mode]) -> list[Disagreement]:
    tree = random_host(seed)
    findings = {mode: linter.cycles(tree, mode) for mode in modes}
    return [
        Disagreement(seed, mode, tree, verdict, found) for mode, found in findings.items()
        if bool(boot_errors(found)) != bool(verdict.cycle) and not confirms_other_starts(linter.judge, tree, boot_errors(found))
    ]


def confirms_other_starts(judge: Judge, tree: Tree, errors: list[dict]) -> bool:
    """Returns whether there are errors, and systemd finds a cycle as soon as it starts the unit that each of them names."""
    units = [re.search(r"(?:to start|so starting) (\S+?),? ", error["message"])[1] for error in errors]
    hosts = [tree | {f"{trees.UNITS}/multi-user.target.wants/{unit}": f"-> ../{unit}"} for unit in units]
    return bool(hosts) and all(verdict.cycle for verdict in judge.verdicts(hosts))


def edge_differences(verdict: Verdict, edges: set[Edge]) -> list[tuple[str, Edge]]:
    """Returns the dependencies that imagegen has `missing` or `extra`, among the units that systemd has loaded."""
    def matters(edge: Edge) -> bool:
        ends = {edge[0], edge[2]}
        return ends <= verdict.loaded and not ends.isdisjoint(verdict.own) and ends.isdisjoint(BYSTANDERS)

    differences = {"missing": verdict.edges - edges, "extra": edges - verdict.edges}
    return [(word, edge) for word, found in differences.items() for edge in sorted(found) if matters(edge)]


def generalise(name: str) -> str:
    """Replaces the random part of a unit's name with an asterisk."""
    name = re.sub(r"^job\d+", "job*", re.sub(r"@.+\.", "@*.", name))
    return re.sub(r".+\.(mount|automount|swap|device|slice)$", r"*.\1", name)


def print_groups(groups: dict[str, list[int]]) -> None:
    for name, seeds in sorted(groups.items(), key=lambda group: -len(group[1])):
        print(f"{len(seeds):5} {name} (seeds {' '.join(map(str, seeds[:6]))})")


def compare(judge: Judge, options: argparse.Namespace) -> bool:
    """Prints the disagreements and their summary, and returns whether there are none."""
    seeds = range(options.seed, options.seed + options.count)
    modes = [Mode(options.mode)] if options.mode else list(Mode)
    verdicts = judge.verdicts([random_host(seed) for seed in seeds])
    disagreements = []
    groups, edge_groups = defaultdict(list), defaultdict(list)
    with tempfile.TemporaryDirectory() as directory:
        linter = Linter(judge, Path(directory))
        for seed, verdict in zip(seeds, verdicts):
            for disagreement in find_disagreements(linter, seed, verdict, modes):
                disagreements.append(disagreement)
                groups[f"{disagreement.mode.value}: {disagreement.kind}, {disagreement.sources}"].append(seed)
                if not options.summary:
                    print(disagreement, flush=True)
            if options.edges:
                differences = edge_differences(verdict, linter.edges(random_host(seed), modes[0]))
                for name in {f"{word}: {' '.join(map(generalise, edge))}" for word, edge in differences}:
                    edge_groups[name].append(seed)
                if not options.summary:
                    print("".join(f"seed {seed}, {word}: {' '.join(edge)}\n" for word, edge in differences), end="")
    cycle_count = sum(bool(verdict.cycle) for verdict in verdicts)
    print(f"systemd {judge.version} finds a cycle in {cycle_count} of {len(seeds)} hosts")
    print_groups(edge_groups)
    print_groups(groups)
    for mode in modes:
        count = sum(disagreement.mode is mode for disagreement in disagreements)
        print(f"figure: graphs-{judge.version}-{mode.value}-disagreements {count}")
    return not disagreements


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systemds", nargs="+", type=Path, metavar="ROOT", help="/, or the root of an unpacked systemd")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first host; each further host has the next")
    parser.add_argument("--count", type=int, default=100, help="the number of hosts")
    parser.add_argument("--systemd-version", type=int, help="ask only this version")
    parser.add_argument("--mode", choices=[mode.value for mode in Mode], help="lint only whole systems, or only projects")
    parser.add_argument("--edges", action="store_true", help="also list how `imagegen graph` differs from systemd's dump")
    parser.add_argument("--summary", action="store_true", help="print only the summary")
    options = parser.parse_args()
    judges = [judge for judge in map(Judge, options.systemds) if options.systemd_version in (None, judge.version)]
    if not judges:
        parser.error(f"none of these roots has systemd {options.systemd_version}")
    results = [compare(judge, options) for judge in judges]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
