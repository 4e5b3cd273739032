"""Units of the system's manager that have a cycle outside the boot. The lab runs them, and other tests lint them."""

from dataclasses import dataclass

DAEMON = "[Service]\nExecStart=/bin/sleep infinity\n"
TASK = "[Service]\nType=oneshot\nExecStart=/bin/true\n"
STAYING_TASK = TASK + "RemainAfterExit=yes\n"
EARLY = ("DefaultDependencies=no", "Conflicts=shutdown.target", "Before=shutdown.target")


def unit(body, *lines, wanted_by=None):
    return "\n".join(["[Unit]", *lines, body]) + (f"[Install]\nWantedBy={wanted_by}\n" if wanted_by else "")


def socket(name, *lines, wanted_by=None):
    return unit(f"[Socket]\nListenStream=/run/{name}.sock\n", *lines, wanted_by=wanted_by)


def needs(name):
    return f"Requires={name}", f"After={name}"


@dataclass
class Case:
    units: dict
    # The files that differ once the cycle is gone.
    fix: dict
    # What the warning says of the moment, and of its assumption.
    moment: str
    assumption: str
    # The command that makes the assumption true on a real host, and the type of the jobs in the cycle.
    command: str
    job: str


CASES = {
    "panel": Case(
        {
            "panel.socket": socket("panel", wanted_by="sockets.target"),
            "panel.service": unit(DAEMON, *needs("panel-worker.socket")),
            "panel-worker.socket": socket("panel-worker", *needs("panel-account.service")),
            "panel-worker.service": DAEMON,
            "panel-account.service": STAYING_TASK,
        },
        {"panel-account.service": unit(STAYING_TASK, *EARLY)},
        "at shutdown", "panel.socket has started panel.service", "systemctl start panel.service", "stop"),
    "tray": Case(
        {
            "tray@.socket": socket("tray-%i", *needs("user@.service"), wanted_by="user@.service"),
            "tray@.service": DAEMON,
        },
        {"tray@.socket": socket("tray-%i", *needs("user@.service"), *EARLY, wanted_by="user@.service")},
        "at shutdown", "a user has logged in", "systemctl start user@0.service", "stop"),
    "badge": Case(
        {
            "badge@.socket": socket("badge-%i", "After=user-runtime-dir@%i.service"),
            "badge@.service": DAEMON,
            "user@.service.d/badge.conf": "[Unit]\nWants=badge@%i.socket\n",
        },
        {"badge@.socket": socket("badge-%i", "After=user-runtime-dir@%i.service", *EARLY)},
        "at shutdown", "a user has logged in", "systemctl start user@0.service", "stop"),
    "kiosk": Case(
        {"kiosk.socket": socket("kiosk", "After=user@0.service", wanted_by="sockets.target"), "kiosk.service": DAEMON},
        {"kiosk.socket": socket("kiosk", wanted_by="sockets.target")},
        "at shutdown", "a user has logged in", "systemctl start user@0.service", "stop"),
    "inbox": Case(
        {
            "inbox.path": unit("[Path]\nPathChanged=/srv/inbox\n", "After=inbox-store.service"),
            "inbox.service": TASK,
            "inbox-store.service": unit(DAEMON, wanted_by="multi-user.target"),
        },
        {"inbox.path": unit("[Path]\nPathChanged=/srv/inbox\n"), "inbox.service": unit(TASK, "After=inbox-store.service")},
        "at shutdown", "a person or a program has started inbox.path", "systemctl start inbox.path", "stop"),
    "report": Case(
        {
            "report.timer": unit("[Timer]\nOnCalendar=yearly\n", wanted_by="timers.target"),
            "report.service": unit(DAEMON, "After=report-cache.service"),
            "report-cache.service": unit(DAEMON, "After=report.service", wanted_by="multi-user.target"),
        },
        {"report-cache.service": unit(DAEMON, wanted_by="multi-user.target")},
        "at shutdown", "report.timer has started report.service", "systemctl start report.service", "stop"),
    "lock": Case(
        {
            "lock.service": unit(TASK, "Before=sleep.target", "After=lock-sync.service", wanted_by="sleep.target"),
            "lock-sync.service": unit(TASK, "Before=sleep.target", "After=lock.service", wanted_by="sleep.target"),
        },
        {"lock-sync.service": unit(TASK, "Before=sleep.target", wanted_by="sleep.target")},
        "before sleep", "the host sleeps", "systemctl start suspend.target", "start"),
    "wake": Case(
        {"wake.service": unit(TASK, "Before=sleep.target", "After=suspend.target", wanted_by="sleep.target")},
        {"wake.service": unit(TASK, "After=suspend.target", wanted_by="suspend.target")},
        "before sleep", "the host sleeps", "systemctl start suspend.target", "start"),
    "farewell": Case(
        {"farewell.service": unit(TASK, "DefaultDependencies=no", "After=final.target", "Before=umount.target", wanted_by="final.target")},
        {"farewell.service": unit(TASK, "DefaultDependencies=no", "Before=umount.target", wanted_by="final.target")},
        "at shutdown", "its units are enabled", "true", "start"),
}
