#!/usr/bin/env python3
"""Holds a boot against what `imagegen simulate --netboot` said of it: the web server's log, and what `imagegen serve` said.

usage: foretold.py SIMULATED LOG SERVED     SIMULATED is the answer in JSON, LOG the server's, SERVED has lines of JSON; a
machine may have begun anew: its last boot counts
"""
import itertools
import json
import pathlib
import re
import sys

simulated, log, served = sys.argv[1:]
with open(simulated, encoding="utf-8") as file:
    fetches = json.load(file)["fetches"]
with open(log, encoding="utf-8") as file:
    requests = re.findall(r'"GET /(\S*) HTTP/1.." (\d+) (\d+)', file.read())
# After its boot, a machine keeps asking for its orders.
requests = [line for line in requests if not line[0].endswith("?order")]
with open(served, encoding="utf-8") as file:
    said = [line for line in map(json.loads, file) if line.get("node") == "node01"]


def last(items, first):
    """Items from the last one that is the first."""
    starts = [index for index, item in enumerate(items) if item == first]
    return items[starts[-1]:] if starts else items


def same(what, wanted, found):
    """Says what differs, and fails."""
    if wanted != found:
        for side, text in [("foretold", wanted), ("happened", found)]:
            print(what, side, *text, sep="\n  ", file=sys.stderr)
        sys.exit(1)


web = [(fetch["path"], "200", str(fetch["bytes"])) for fetch in fetches if fetch["scheme"] == "http"]
same("requests", web, last([line for line in requests if not line[0].startswith("report/")], next(iter(web), None)))
same("problems", [], [line for line in said if "problem" in line])
# Firmware fetches a program once for its size, and once more.
wanted = [(fetch["path"], fetch["bytes"]) for fetch in fetches]
sent = [(line["path"], line["bytes"]) for line in said if line["step"] not in ("dhcp", "report")]
same("bytes", wanted, last([pair for pair, _ in itertools.groupby(sent)], wanted[0]))
# A card that is iPXE by itself loads none; iPXE and Linux ask for their address anew, and GRUB does not.
loads = any(not fetch["path"].endswith(".ipxe") and "/tftp/" in fetch["path"] for fetch in fetches)
loader = ["ipxe"] if any("/grub/" in fetch["path"] for fetch in fetches) else ["ipxe", "dhcp"]
# Debian 13's iPXE fetches our first script by itself, and asks only where the firmware has named no server.
program = pathlib.Path(simulated).parent / "pxe" / fetches[0]["path"]
if program.name.startswith("snponly") and b"autoexec.ipxe" in program.read_bytes():
    loader = ["ipxe", "script", "dhcp"] if fetches[0]["scheme"] == "http" else ["ipxe"]
steps = ["dhcp"] + (loader if loads else []) + ["script", "kernel", "initrd", "dhcp", "report"]
if not any(line["step"] == "dhcp" for line in said):  # another server gives the addresses
    steps = [step for step in steps if step != "dhcp"]
same("steps", steps, [step for step, _ in itertools.groupby(line["step"] for line in said)][-len(steps):])
