"""The files of a host, as a dictionary from relative paths to texts. A text that starts with `-> ` is a link."""

from pathlib import Path

Tree = dict[str, str]

UNITS = "etc/systemd/system"
JOB = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/usr/bin/job\n"


def write(top: Path, tree: Tree) -> None:
    for name, text in tree.items():
        path = top / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if text.startswith("-> "):
            path.symlink_to(text.removeprefix("-> "))
        else:
            path.write_text(text)


def describe(tree: Tree) -> str:
    """Returns each file's name with its indented text."""
    lines = []
    for name, text in sorted(tree.items()):
        if text.startswith("-> "):
            lines.append(f"{name} {text}")
        else:
            lines += [f"{name}:", *(f"    {line}" for line in text.splitlines())]
    return "\n".join(lines)


def section(name: str, *lines: str) -> str:
    return "".join(f"{line}\n" for line in (f"[{name}]", *lines))


def unit(name: str, *lines: str, body: str = JOB, wanted_by: str | None = "multi-user.target") -> Tree:
    """Returns a unit with some lines in [Unit], and the link that enables it."""
    text = section("Unit", *lines) + body
    if wanted_by is None:
        return {f"{UNITS}/{name}": text}
    return {
        f"{UNITS}/{name}": text + section("Install", f"WantedBy={wanted_by}"),
        f"{UNITS}/{wanted_by}.wants/{name}": f"-> ../{name}",
    }


def drop_in(name: str, text: str) -> Tree:
    return {f"{UNITS}/{name}.d/local.conf": text}


def escape(path: str) -> str:
    """Returns a path as it appears in the name of a unit."""
    return path.strip("/").replace("-", r"\x2d").replace(" ", r"\x20").replace("/", "-") or "-"
