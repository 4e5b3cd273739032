"""Loads firewalls into a network of its own, one after the other, and prints who can connect under each, as JSON.

Run it in a new network namespace. It reads a list of cases, each with its `rules`, the node's `address`, the TCP ports on
which the node is `listening`, and the `ports` to try.
"""

import ctypes
import json
import os
import select
import socket
import subprocess
import sys

from reach import CLONE_NEWNET, run

# A peer, a stranger, and a machine from each part of the prefixes that the profiles name.
CALLERS = ["10.9.0.2", "10.8.0.2", "198.51.100.7", "198.51.100.8", "198.51.100.200"]
# The node has this address too, although its profile does not know it.
OTHER_ADDRESS = "10.8.0.1"


def make_callers_network() -> tuple[int, int]:
    """Connects this network to a new one, and returns the descriptors of both."""
    node = os.open("/proc/self/ns/net", os.O_RDONLY)
    enter(None)
    callers = os.open("/proc/self/ns/net", os.O_RDONLY)
    run("ip", "link", "add", "guest", "type", "veth", "peer", "name", "host", "netns", f"/proc/{os.getpid()}/fd/{node}")
    for address in CALLERS:
        run("ip", "address", "add", address + "/32", "dev", "guest")
    for network, link in (callers, "guest"), (node, "host"):
        enter(network)
        run("ip", "link", "set", link, "up")
        run("ip", "route", "add", "default", "dev", link)
    run("ip", "address", "add", OTHER_ADDRESS + "/32", "dev", "host")
    return node, callers


def enter(network: int | None) -> None:
    """Moves this process to another network, or to a new one."""
    library = ctypes.CDLL(None, use_errno=True)
    if (library.unshare(CLONE_NEWNET) if network is None else library.setns(network, CLONE_NEWNET)) != 0:
        raise OSError(ctypes.get_errno(), "cannot enter a network")


def connections(addresses: list[str], ports: list[int]) -> list[tuple[int, str, str]]:
    """Returns the ports, callers and addresses for which a connection succeeds."""
    clients = {}
    for attempt in [(port, caller, address) for port in ports for caller in CALLERS for address in addresses]:
        client = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        client.bind((attempt[1], 0))
        client.connect_ex((attempt[2], attempt[0]))
        clients[client] = attempt
    # The kernel answers over a veth pair at once, so a connection that is still waiting has been dropped.
    waiting, made = list(clients), []
    while waiting and (ended := select.select([], waiting, [], 0.05)[1]):
        made += [clients[client] for client in ended if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0]
        waiting = [client for client in waiting if client not in ended]
    for client in clients:
        client.close()
    return sorted(made)


def main() -> None:
    node, callers = make_callers_network()
    results = []
    for case in json.load(sys.stdin):
        run("ip", "address", "replace", case["address"] + "/32", "dev", "host")
        subprocess.run(["nft", "-f", "-"], input="flush ruleset\n" + case["rules"], check=True, text=True)
        listeners = [socket.create_server(("", port), backlog=64) for port in case["listening"]]
        enter(callers)
        results.append(connections([case["address"], OTHER_ADDRESS], case["ports"]))
        enter(node)
        for listener in listeners:
            listener.close()
    print(json.dumps(results))


if __name__ == "__main__":
    main()
