"""Loads a firewall into a network of its own and prints who reaches which port, as JSON.

Run it in a new network namespace: unshare --net python3 reach.py FIREWALL PORT…
"""

import ctypes
import json
import os
import pathlib
import socket
import subprocess
import sys
from multiprocessing import Pipe, Process
from multiprocessing.connection import Connection

CLONE_NEWNET = 0x40000000
# Both have an address in each network: the peers' one, and one that the firewall does not know.
HOST = {"peer": "10.9.0.1", "stranger": "10.8.0.1"}
GUEST = {"peer": "10.9.0.2", "stranger": "10.8.0.2"}
# Behind the host, as a container is.
CONTAINER = "10.7.0.2"
# An allowed connection may take long on a busy machine. A refused one must wait for nothing.
PATIENCE = {True: 20.0, False: 0.5}


def run(*words: str) -> str:
    return subprocess.run(words, check=True, capture_output=True, text=True).stdout


def connects(address: tuple[str, int], source: str, patience: float) -> bool:
    with socket.socket() as client:
        client.settimeout(patience)
        client.bind((source, 0))
        try:
            client.connect(address)
        except OSError:
            return False
        return True


def guest(pipe: Connection, ports: list[int]) -> None:
    """Another machine: listens on the ports, and answers whether it reaches one."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "unshare")
    listeners = [socket.create_server(("", port)) for port in ports]
    pipe.send(os.getpid())
    while (question := pipe.recv()) is not None:
        pipe.send(connects(*question))
    for listener in listeners:
        listener.close()


def attach(link: str, addresses: dict[str, str], ports: list[int]) -> Connection:
    """Starts another machine. `addresses`: each of its own, with the host's in that network."""
    mine, other = Pipe()
    Process(target=guest, args=(other, ports), daemon=True).start()
    number = str(mine.recv())
    run("ip", "link", "add", link, "type", "veth", "peer", "name", "guest", "netns", number)
    inside = ("nsenter", "--net", "--target", number)
    for own, host in addresses.items():
        run("ip", "address", "add", host + "/24", "dev", link)
        run(*inside, "ip", "address", "add", own + "/24", "dev", "guest")
    run("ip", "link", "set", link, "up")
    run(*inside, "ip", "link", "set", "guest", "up")
    run(*inside, "ip", "route", "add", "default", "via", host)
    return mine


def main() -> None:
    firewall, ports = sys.argv[1], [int(word) for word in sys.argv[2:]]
    run("ip", "link", "set", "lo", "up")
    mine = attach("host", {GUEST[who]: HOST[who] for who in HOST}, [])
    container = attach("engine", {CONTAINER: "10.7.0.1"}, ports)
    pathlib.Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    listeners = [socket.create_server(("", port)) for port in ports]

    # Another table, as the host's own rules are.
    foreign = "table inet foreign { chain input { type filter hook input priority 0; tcp dport 1 drop; }; }"
    subprocess.run(["nft", "-f", "-"], input=foreign, check=True, text=True)
    former = run("nft", "list", "table", "inet", "foreign")

    def reached(limits: dict[str, list[int]]) -> dict[str, list[int]]:
        """`limits`: who is expected to reach what, which only decides how long a connection may take."""
        found: dict[str, list[int]] = {"local": [p for p in ports if connects(("10.9.0.1", p), "", 20)]}
        for who, address in HOST.items():
            found[who] = []
            for port in ports:
                mine.send(((address, port), GUEST[who], PATIENCE[port in limits[who]]))
                if mine.recv():
                    found[who].append(port)
        return found

    everyone = {who: ports for who in HOST}
    wanted: dict[str, list[int]] = json.load(sys.stdin)
    result: dict[str, object] = {"before": reached(everyone)}
    # Twice: a reload replaces the rules, and adds none.
    run("nft", "-f", firewall)
    rules = run("nft", "list", "table", "inet", "imagegen")
    run("nft", "-f", firewall)
    result["reloads"] = run("nft", "list", "table", "inet", "imagegen") == rules
    result["loaded"] = reached(wanted)
    result["foreign"] = run("nft", "list", "table", "inet", "foreign") == former
    engine = ("table ip engine { chain published { type nat hook prerouting priority dstnat; "
              f"fib daddr type local meta l4proto tcp dnat to {CONTAINER}; }}; }}")
    subprocess.run(["nft", "-f", "-"], input=engine, check=True, text=True)
    result["published"] = reached(wanted)
    run("nft", "delete", "table", "ip", "engine")
    # The same number on another machine is not the node's port.
    mine.send(((CONTAINER, ports[-1]), GUEST["stranger"], PATIENCE[True]))
    result["routes"] = mine.recv()
    run("nft", "delete", "table", "inet", "imagegen")
    result["unloaded"] = reached(everyone)
    result["left"] = run("nft", "list", "ruleset") == former
    mine.send(None)
    container.send(None)
    for listener in listeners:
        listener.close()
    print(json.dumps(result))


if __name__ == "__main__":
    main()
