"""Seeded pairs of profiles with ports, and the real nftables as the judge of what each pair opens and closes."""

import json
import os
import pathlib
import random
import subprocess
import sys

from profile_edits import Edit

CALLERS = pathlib.Path(__file__).resolve().parents[2] / "Units/NodeFirewall/callers.py"
NUMBERS = range(9100, 9106)
SOURCES = [["local"], ["peers"], ["clients"], ["198.51.100.7"], ["198.51.100.0/24"], ["198.51.100.0/25"], ["peers", "198.51.100.7"],
           ["198.51.100.0/25", "198.51.100.128/25"]]


def random_port(chance, first):
    port = {"tcp": chance.choice([first, first + 1, f"{first}-{first + 1}", f"{first}-{first + 2}"]), "from": chance.choice(SOURCES)}
    return port | ({"network": "lan"} if port["from"] != ["local"] and chance.random() < 0.2 else {})


def random_pairs(count=60):
    """Returns edits that each change some of two ports, and sometimes the firewall. $SEED chooses others."""
    chance = random.Random(os.environ.get("SEED", "1"))
    edits = []
    for number in range(count):
        before = {f"p{first}": random_port(chance, first) for first in NUMBERS[::3] if chance.random() < 0.8}
        after = dict(before)
        for first in chance.sample(NUMBERS[::3], chance.randint(1, 2)):
            after[f"p{first}"] = random_port(chance, first)
            if f"p{first}" in before and chance.random() < 0.5:
                after[f"p{first}"]["tcp"] = before[f"p{first}"]["tcp"]
            if chance.random() < 0.15:
                del after[f"p{first}"]
        firewalls = [{"firewall": chance.random() < 0.85} for _ in range(2)]
        edits.append(Edit(f"pair{number}", ({"ports": before}, {"ports": after}), tuple(firewalls)))
    return edits


def numbers(text):
    first, _, last = str(text).removeprefix("tcp ").partition("-")
    return range(int(first), int(last or first) + 1)


def disagreements(edits, diff, rules):
    """Returns the edits about which `diff` is wrong. `rules` has each node's ruleset before and after."""
    cases = [{"rules": rules[side][edit.name], "address": f"10.9.0.{number}", "ports": list(NUMBERS),
              "listening": [one for port in edit.service[side]["ports"].values() for one in numbers(port["tcp"])]}
             for number, edit in enumerate(edits, start=10) for side in (0, 1)]
    output = subprocess.check_output(["unshare", "--user", "--map-root-user", "--net", sys.executable, CALLERS], input=json.dumps(cases), text=True)
    made = [{tuple(connection) for connection in connections} for connections in json.loads(output)]
    wrong, changed = {}, 0
    for edit, before, after in zip(edits, made[::2], made[1::2]):
        real = [sorted({port for port, _, _ in connections}) for connections in (after - before, before - after)]
        said = [sorted(one for name in diff[edit.name][key] for one in numbers(name)) for key in ("opens", "closes")]
        changed += any(real)
        if said != real:
            wrong[edit.name] = {"said": said, "real": real, "edit": edit}
    assert changed > len(edits) / 2, "too few pairs change anything to prove much"
    return wrong
