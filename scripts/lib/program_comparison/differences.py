"""Describes how two results differ, apart from what is random or timed."""

import difflib
import re
from collections.abc import Iterator
from typing import NamedTuple

from .sandbox import Result

SHOWN_LINES = 20
SHOWN_COLUMNS = 240
BOOT_SERVER = r"^imagegen (publish|boot|prove|serve)\b"
ARMING = r"^imagegen boot arm\b"
NEW_SECRETS = r"^imagegen (secrets(?! (show|set|accept|rename|remove)\b)|operators add|lab up)\b"


class Mask(NamedTuple):
    """Patterns for the text to ignore, and for the command lines and the streams or paths in which it is ignored."""

    lines: str
    places: str
    text: bytes


MASKS = [
    Mask(r"--version", r"^standard output", rb" \(commit [^)]*\)|This build is not optimised.*\n"),
    # The names of temporary directories, and the numbers of connections that are opened in parallel.
    Mask(r"", r"", rb"(?<=/tmp/imagegen)[a-z-]*[-.][A-Za-z0-9]{6}\b(/\d+\b)?"),
    # A PXE directory records when it was changed, and the inode of the installer.
    Mask(BOOT_SERVER, r"/state/", rb'"(time|changed|inode)": ?"\d+"'),
    Mask(BOOT_SERVER, r"^standard", rb"\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?"),
    # dnsmasq and nginx start together, and the first to fail ends the other.
    Mask(BOOT_SERVER, r"^calls|^standard", rb"(?m)^(dnsmasq|nginx) -.*\n|(dnsmasq|nginx)(?= exited)"),
    # An armed node gets a nonce and an expiry time, on which digests and a signature depend.
    Mask(ARMING, r"/generations/", rb"\b[0-9a-f]{32,}\b|\b\d{10}\b|\S{86}=="),
    # New keys, certificates, passwords and encrypted values, with their fingerprints and dates.
    Mask(NEW_SECRETS, r"\.age$", rb"(?s)age-encryption\.org.*"),
    Mask(NEW_SECRETS, r"secrets/|secret-store\.id$|/\.lab/ssh/",
         rb"(?<=-----\n)[A-Za-z0-9+/=\n]+(?=-----END)|[A-Za-z0-9+/=]{32,}|\b[0-9a-f]{16}\b"),
    Mask(NEW_SECRETS, r"^standard", rb"\b[0-9a-f]{16,}\b|SHA256:\S{43}|\bage1\w{58}|\d{4}-\d\d-\d\d(T[\d:]+Z)?"),
]
# A PXE directory gets its cache of boot images only if their inputs are at least two seconds old.
TIMED_FILE = "/state/images.json"


def mask(line: str, place: str, content: bytes) -> bytes:
    for lines, places, hidden in MASKS:
        if re.search(lines, line) and re.search(places, place):
            content = re.sub(hidden, b"", content)
    # Nodes are asked in parallel, so the calls that the part `options` records have no order.
    return b"\n".join(sorted(content.split(b"\n"))) if place == "calls" else content


def describe_differences(line: str, old: Result, new: Result) -> Iterator[str]:
    if old.status != new.status:
        yield f"status: {old.status} became {new.status}"
    pairs = {"standard output": (old.output, new.output), "standard error": (old.errors, new.errors)}
    for path in sorted(old.files.keys() | new.files.keys()):
        if not path.endswith(TIMED_FILE):
            pairs[path] = (describe_file(old, path), describe_file(new, path))
    for place, (before, after) in pairs.items():
        if before != after and (before := mask(line, place, before)) != (after := mask(line, place, after)):
            yield f"{place}:\n{format_difference(before, after)}"


def describe_file(result: Result, path: str) -> bytes:
    return result.files.get(path, b"(not written)\n") or b"(removed)\n"


def format_difference(old: bytes, new: bytes) -> str:
    if b"\0" in old or b"\0" in new:
        return f"    binary contents differ ({len(old)} and {len(new)} bytes with the mode)"
    old_lines, new_lines = (content.decode(errors="backslashreplace").split("\n") for content in (old, new))
    lines = list(difflib.unified_diff(old_lines, new_lines, n=1, lineterm=""))[2:]
    if len(lines) > SHOWN_LINES:
        lines[SHOWN_LINES:] = [f"and {len(lines) - SHOWN_LINES} more lines"]
    return "\n".join(f"    {line[:SHOWN_COLUMNS]}" for line in lines)
