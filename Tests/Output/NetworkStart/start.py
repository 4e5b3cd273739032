"""Starts the networkd files of nodes, each in a network namespace of one QEMU guest, and compares them with the profiles.

usage: start.py OUT [NODE...]

OUT is the directory of the built fleet. Exits with 1 when a node is not as its profile says, and with 3 when a program is missing.
"""

import collections
import ipaddress
import json
import re
import sys
import tempfile
from pathlib import Path

from guest import CABLES, CARDS, IP, NETWORKD, CommandError, Guest, missing, started
from sites import INTERNET, Attachment, Site, sites

HERE = Path(__file__).resolve().parent
NODE = "nsenter -n/run/netns/node"
SWITCH = "nsenter -n/run/netns/switch"
counts: collections.Counter[str] = collections.Counter()


def files(out: Path, site: Site) -> dict[str, str]:
    """What the guest needs for a node, whose cards get the MAC addresses of the guest's."""
    texts = {"switch": "\n".join(site.switch()) + "\n", "servers": "\n".join(site.servers()) + "\n"}
    for path in (out / site.name / "files/etc/systemd/network").iterdir():
        text = path.read_text()
        for card, own in zip(site.cards, CARDS, strict=False):
            text = text.replace(card, own)
        texts[f"network/{path.name}"] = text
    return {f"nodes/{site.name}/{path}": text for path, text in texts.items()}


def start(guest: Guest, site: Site) -> None:
    # The kernel hands back the cards of the previous namespaces a moment after their end.
    guest.soon("ls -d " + " ".join(f"/sys/class/net/eth{number}" for number in range(2 * CABLES)))
    lines = ["netns add node", "netns add switch"]
    for cable in range(len(site.cards)):
        lines += [f"link set eth{cable} mtu 1500 netns node", f"link set eth{cable + CABLES} netns switch"]
    guest.run(f"echo '{';'.join(lines)}' | tr ';' '\\n' | {IP} -batch -")
    guest.run(f"{SWITCH} sh -c 'cd /proc/sys/net/ipv6/conf; echo 1 >all/forwarding; for i in *; do echo 0 >$i/accept_dad; done'")
    guest.run(f"{SWITCH} {IP} -batch /nodes/{site.name}/switch && {SWITCH} dnsmasq -C /nodes/{site.name}/servers")
    guest.run(f"rm -rf /run/systemd; mkdir /run/systemd; cp -r /nodes/{site.name}/network /run/systemd/; {NODE} {IP} link set lo up")
    # With a read-only /sys networkd does not wait for udev.
    guest.run(f"{IP} netns exec node sh -c 'mount -o remount,ro /sys; exec {NETWORKD}' >/run/log 2>&1 &")
    guest.soon("test -e /run/systemd/netif/state")
    guest.run(f"{NODE} {NETWORKD}-wait-online --timeout=90")


def stop(guest: Guest) -> None:
    guest.run(f"kill -9 $({IP} netns pids node) $({IP} netns pids switch); {IP} -all netns delete")


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise CommandError(f"{what} is {found}, not {wanted}")


def reach(guest: Guest, site: Site) -> None:
    """Hosts in each network and behind its routers answer, and the routers reach each fixed address."""
    for one in site.attachments:
        if site.far_end(one.link):
            for host in filter(None, [one.neighbour, *one.routes]):
                guest.soon(f"{NODE} ping -c 1 -W 1 {host}")
            for address in sorted(set(one.addresses) - {"dhcp", "slaac"}):
                guest.soon(f"{SWITCH} ping -c 1 -W 1 {address.split('/')[0]}")


def compare(guest: Guest, site: Site, one: Attachment) -> None:
    name, link = site.interface(one.link), site.links[one.link]
    if {"dhcp", "slaac"} & set(one.addresses):
        guest.soon(f"{NODE} {IP} -o address show dev {name} to {one.block} | grep dynamic")
    (shown,) = json.loads(guest.run(f"{NODE} {IP} -json address show dev {name}"))
    found = [
        ("slaac" if item.get("mngtmpaddr") else "dhcp") if item.get("dynamic") else f"{item['local']}/{item['prefixlen']}"
        for item in shown["addr_info"]
        if ipaddress.ip_address(item["local"]) in one.block
    ]
    wanted = [word if word.isalpha() or "/" in word else f"{word}/{one.block.prefixlen}" for word in one.addresses]
    expect(f"the list of addresses of {name}", sorted(found), sorted(wanted))
    counts["addresses"] += len(wanted)
    sizes = [int(other.network["mtu"]) for other in site.attachments if other.link == one.link and "mtu" in other.network]
    mtu = int(link.get("mtu", min(sizes, default=1500)))
    expect(f"the MTU of {name}", shown["mtu"], mtu)
    if one.neighbour and site.far_end(one.link):
        guest.soon(f"{NODE} ping -c 1 -W 1 -s {mtu - 48} {one.neighbour}")
    for host, router in one.routes.items():
        (route,) = json.loads(guest.run(f"{NODE} {IP} -json route get {host}"))
        expect(f"the interface to {host}", route["dev"], name)
        if route.get("protocol") != "ra" or not {"dhcp", "slaac"} & set(one.addresses):
            expect(f"the router to {host}", route.get("gateway"), router)
        counts["routes"] += 1
    for server in one.network.get("dns", []):
        guest.run(f"grep ^DNS= /run/systemd/netif/state | grep -wF {server}")
        guest.soon(f"{NODE} nslookup -type=a far.example {server} | grep -wF {INTERNET[4]}")
        counts["name-servers"] += 1


def check(guest: Guest, site: Site) -> None:
    start(guest, site)
    reach(guest, site)
    for one in site.attachments:
        compare(guest, site, one)
    for cable in (site.cards.index(mac) for link in site.links.values() for mac in link.get("bond", [])):
        guest.plug(cable, "off")
        try:
            guest.soon(f"{NODE} {IP} link show eth{cable} | grep NO-CARRIER")
            reach(guest, site)
        except CommandError as error:
            raise CommandError(f"without cable {cable}: {error}") from error
        finally:
            guest.plug(cable, "on")
        counts["pulled-cables"] += 1
    expect("what networkd rejects", re.findall(r".*(?:Unknown|Invalid|Failed to parse|ignoring).*", guest.run("cat /run/log")), [])
    counts["nodes-started"] += 1


def main(out: Path, names: list[str]) -> int:
    if missing():
        print(f"start.py: missing: {', '.join(missing())}", file=sys.stderr)
        return 3
    chosen = [site for site in sites(HERE.parent / "NixEvaluation/networks") if site.name in names or not names]
    texts = {path: text for site in chosen for path, text in files(out, site).items()}
    with tempfile.TemporaryDirectory() as work, started(Path(work), texts) as guest:
        for site in chosen:
            try:
                check(guest, site)
            except CommandError as error:
                state = guest.run(f"{NODE} {IP} -brief address; {NODE} {IP} route; tail -n 5 /run/log; true")
                print(f"{site.name}: {error}\n{state}", file=sys.stderr)
            stop(guest)
    for name, count in sorted(counts.items()):
        print(f"figure: {name} {count}")
    return 0 if counts["nodes-started"] == len(chosen) > 0 else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
