"""forwarding.py RULES: prints which of the ports 81 to 84 a peer and a stranger reach on a node that forwards 81 to 83.

It needs a network namespace of its own, which becomes the node.
"""

import ctypes
import json
import os
import socket
import subprocess
import sys

CLONE_NEWNET = 0x40000000
libc = ctypes.CDLL(None)


def run(script):
    subprocess.run(["sh", "-ec", script], check=True, env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"})


def reaches(source, port):
    try:
        socket.create_connection(("10.20.0.11", port), 0.5, (source, 0)).close()
    except TimeoutError:
        return False
    return True


node = os.open("/proc/self/ns/net", os.O_RDONLY)
assert libc.unshare(CLONE_NEWNET) == 0
callers = os.open("/proc/self/ns/net", os.O_RDONLY)
run(f"""ip link add out type veth peer name lan netns /proc/{os.getpid()}/fd/{node}; ip link set out up
        ip address add 10.20.0.12/24 dev out; ip address add 10.30.0.1/32 dev out""")
assert libc.setns(node, CLONE_NEWNET) == 0
run(f"""ip link set lo up; ip link set lan up; ip address add 10.20.0.11/24 dev lan; ip route add default dev lan
        ip address add 10.88.0.2/32 dev lo; nft -f {sys.argv[1]}; nft add table ip engine
        nft 'add chain ip engine published {{ type nat hook prerouting priority dstnat; }}'
        nft add rule ip engine published tcp dport 81-83 dnat to 10.88.0.2:84""")
with socket.create_server(("", 84)):
    assert libc.setns(callers, CLONE_NEWNET) == 0
    # The link takes a moment to come up.
    socket.create_connection(("10.20.0.11", 84), 30).close()
    print(json.dumps({source: [port for port in range(81, 85) if reaches(source, port)]
                      for source in ("10.20.0.12", "10.30.0.1")}))
