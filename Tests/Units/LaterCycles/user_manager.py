"""Runs a real systemd as a user's manager, from the login to the exit, and reports the ordering cycles that it logs."""

import re
import socket
import subprocess
import tempfile
from pathlib import Path

IN_OWN_GROUP = Path(__file__).resolve().parents[1] / "in-own-group"
# Only a desktop may start graphical-session.target.
DESKTOP = "[Unit]\nBindsTo=graphical-session.target\n"
SESSION = """
set -eu
directory=$1
mount -t tmpfs none /run
mkdir -p /run/systemd/system && mkdir -m 700 /run/user
export XDG_RUNTIME_DIR=/run/user SYSTEMD_UNIT_PATH="$directory/units:" HOME="$directory" SYSTEMD_LOG_TARGET=journal
ln -s "$directory/journal" /run/systemd/journal
/lib/systemd/systemd --user &
for _ in $(seq 2000); do [ -S /run/user/systemd/private ] && break; sleep 0.02; done
settle() { while [ -n "$(systemctl --user --no-legend list-jobs)" ]; do sleep 0.02; done; }
settle
# A start fails if it runs into a cycle that systemd cannot break, which the log then shows.
while read -r unit; do systemctl --user start "$unit" || true; settle; done <"$directory/starts"
systemctl --user start --job-mode=replace-irreversibly --no-block exit.target
wait
"""


def jobs_in_cycles(units, starts):
    """Enables the units, starts some one after the other, and exits. Returns the types of the jobs that were in a cycle."""
    with tempfile.TemporaryDirectory() as temporary:
        directory = Path(temporary)
        for name, text in (units | {"desktop.target": DESKTOP}).items():
            path = directory / "units" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
            for target in re.findall("^WantedBy=(.*)", text, re.MULTILINE):
                (directory / f"units/{target}.wants").mkdir(exist_ok=True)
                (directory / f"units/{target}.wants/{name}").symlink_to(path)
        (directory / "starts").write_text("".join(f"{unit}\n" for unit in starts))
        (directory / "inside").write_text(SESSION)
        log = run_session(directory)
    if "Startup finished" not in log:
        raise RuntimeError(log)
    return set(re.findall(r"Found ordering cycle on \S+/(\w+)", log))


def run_session(directory):
    """Returns all that the manager sends to the journal's socket."""
    (directory / "journal").mkdir()
    messages = []
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        journal.bind(str(directory / "journal/socket"))
        journal.settimeout(0.05)
        with subprocess.Popen(["timeout", "120", IN_OWN_GROUP, directory], stderr=subprocess.DEVNULL) as session:
            while True:
                has_ended = session.poll() is not None
                try:
                    messages.append(journal.recv(65536).decode())
                except TimeoutError:
                    if has_ended:
                        break
    if session.returncode != 0:
        raise RuntimeError(f"the session ended with {session.returncode}: {messages}")
    return "".join(messages)
