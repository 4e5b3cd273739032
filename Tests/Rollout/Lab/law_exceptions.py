"""Which facts the exceptions to the laws cover. The manual has their list and their reasons, and a test compares the names."""

import dataclasses
import re
from collections.abc import Callable

from host_witness import Facts
from lab import ROOT
from wishes import PLACES

PAGE = ROOT / "docs/reference/support.md"
# What a package makes under another name than its own.
UNLISTED = {"netbase": ("/etc/networks",), "dirmngr": ("/etc/systemd/user/sockets.target.wants",),
            "netavark": ("/etc/systemd/system/firewalld.service.wants",),
            "podman": ("/etc/systemd/system/default.target.wants", "/etc/systemd/system/sockets.target.wants", "/root/.config",
                       "/root/.config/cni", "/root/.config/cni/net.d", "/root/.config/cni/net.d/cni.lock")}


def listed() -> list[str]:
    section = PAGE.read_text().partition("\n## What stays\n")[2].partition("\n## ")[0]
    return re.findall(r"^\| \*\*(.+?)\*\* \|", section, re.MULTILINE)


@dataclasses.dataclass
class Past:
    """A host, beside one without its past. `touched` has the paths that the test has changed by hand."""

    host: Facts
    other: Facts
    touched: set[str]
    is_removed: bool = False

    def only_here(self, kind: str) -> list[str]:
        return [name.split()[1] for name in self.host if name.startswith(f"{kind} ") and name not in self.other]

    def excuse(self, fact: str) -> str | None:
        kind, _, subject = fact.partition(" ")
        path = subject if kind in ("file", "link", "rights") else ""
        return next((name for name, covers in EXCEPTIONS.items() if covers(self, fact, path)), None)


def below(path: str, *tops: str) -> bool:
    return any(f"{path}/".startswith(f"{top}/") for top in tops)


def makes_room(past: Past, fact: str, path: str, kept: str) -> bool:
    """A directory stays for the sake of what is kept in it. In a program, it has a link for each entry instead of being one."""
    if fact.startswith("link /opt/"):
        return kept.split("/")[:3] == path.split("/")[:3] and f"rights {path}" in past.other
    return bool(path) and fact not in past.other and below(kept, path)


def packages(past: Past, fact: str, path: str) -> bool:
    """With what their scripts make, which bears their name. A link that starts one of their units is not covered."""
    names = past.only_here("package")
    if fact in past.other or (".wants/" in path and not below(path, "/etc/systemd/user")):
        return False
    if any(path in UNLISTED.get(name, ()) for name in names):
        return True
    # The links of update-alternatives, and those for the managers of users, are judged by the file that they lead to.
    if below(past.host.get(f"link {path}", ""), "/etc/alternatives"):
        path = past.host[f"link {path}"]
    if below(path, "/etc/alternatives", "/etc/systemd/user"):
        path = past.host.get(f"link {path}", path)
    return any(fact == f"package {name}" or path in past.host.get(f"contents {name}", ()) or
               re.fullmatch(rf"([KS]\d\d)?{re.escape(name)}(\.conf)?", path.rpartition("/")[2]) for name in names)


def accounts(past: Past, fact: str, path: str) -> bool:
    return any(fact == f"account {name}" or below(path, f"/home/{name}") for name in past.only_here("account"))


def data(past: Past, fact: str, path: str) -> bool:
    """Only the directories that the profiles make. Those that the host had are not covered."""
    states = [f"/var/lib/{name}" for name in ("app", "box", "private", *PLACES["diary"], *PLACES["path"]) if name]
    uploads = [f"/opt/{name}/uploads" for name in PLACES["diary"] if f"rights /opt/{name}/uploads" in past.host]
    return below(path, "/srv/made", *states, *uploads) or any(makes_room(past, fact, path, kept) for kept in uploads)


def revoked_keys(past: Past, fact: str, path: str) -> bool:
    keys = "file /home/ada/.ssh/authorized_keys"
    is_revoked = past.host[keys].startswith("#") and past.host[keys].endswith(past.other[keys])
    return is_revoked and (fact == keys or (fact == "login ada" and fact not in past.host))


def kept_lines(past: Past, fact: str, _path: str) -> bool:
    return fact == "file /etc/app/peers" and len({re.sub(r"(?m)^follow .*", "", facts.get(fact, "")) for facts in (past.host, past.other)}) == 1


def tasks_and_hands(past: Past, fact: str, path: str) -> bool:
    return any(path == touched or makes_room(past, fact, path, touched) for touched in past.touched)


def records(past: Past, fact: str, path: str) -> bool:
    """The directories of secrets, recipes and tasks belong to a release, and are not records."""
    if past.is_removed:
        return path in ("/var/lib/imagegen", "/var/lib/imagegen/used-directories") or below(path, "/var/lib/imagegen/packages")
    if fact.startswith("image "):
        return fact not in past.other
    if below(path, "/etc/imagegen/secrets", "/etc/imagegen/recipes", "/etc/imagegen/tasks"):
        return False
    return below(path, "/etc/imagegen", "/var/lib/imagegen", "/root/.cache", "/etc/apparmor.d/tunables/etc.d/imagegen")


EXCEPTIONS: dict[str, Callable[[Past, str, str], bool]] = {
    "Packages": packages, "Accounts": accounts, "Data": data, "Revoked keys": revoked_keys, "Kept lines": kept_lines,
    "Changes by tasks or by hand": tasks_and_hands, "imagegen's own records": records}
