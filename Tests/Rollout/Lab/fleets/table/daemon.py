#!/usr/bin/python3 -IS
"""A daemon that needs a moment to stop, and logs what happens to it. Files in /etc/table make its start fail or hang."""

import os
import select
import signal
import socket
import sys
import time

UNIT = "@".join(filter(None, [sys.argv[1], os.environ.get("INSTANCE")]))


def log(event: str) -> None:
    with open("/srv/table/log", "a") as file:
        file.write(f"{UNIT} {event}\n")


signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
log("starts")
if os.path.exists(f"/etc/table/{UNIT}.fails") or "broken" in sys.argv:
    sys.exit(1)
while os.path.exists(f"/etc/table/{UNIT}.hangs"):
    time.sleep(0.2)
# A connection that is left waiting would start it again after a stop.
while "LISTEN_FDS" in os.environ and select.select([3], [], [], 0)[0]:
    socket.socket(fileno=os.dup(3)).accept()
log("runs")
socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
signal.sigwait({signal.SIGTERM})
log("stops")
time.sleep(0.3)
log("saved")
