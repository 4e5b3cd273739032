"""Runs one job within its timeout, and reads from its output what passed."""

import contextlib
import ctypes
import dataclasses
import os
import pathlib
import re
import resource
import signal
import subprocess
import time

from .jobs import Job

PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
ENDINGS = (signal.SIGALRM, signal.SIGTERM, signal.SIGINT, signal.SIGHUP)
# Seconds between SIGTERM and SIGKILL, in which a lab goes down.
GRACE = 10
PYTEST_FOUND_NO_TEST: int = 5
# How a test runner says how many tests it ran, and the lines that name a test that failed.
RUNNERS = [
    (r"^(\d+) passed, \d+ failed$", r"^failed: .*"),
    (r"Test run with (\d+) tests? ", r"^✘ Test (?!run with|case passing).* failed after.*"),
    (r"^=+ (?:\d+ failed, )?(?:(\d+) passed)?.* in [\d.]+s", r"^(?:FAILED|ERROR) Tests/.*"),
]


@dataclasses.dataclass
class Result:
    passed: int
    failures: list[str]
    output: str = ""
    wall: float = 0
    processor: float = 0
    was_ended: bool = False
    missed_goals: list[str] = dataclasses.field(default_factory=list)

    @property
    def has_swift_failure(self) -> bool:
        """Whether a Swift test has reported a failure, which it does before its job ends."""
        return bool(re.search(r"(?m)^✘ Test .* recorded an issue", self.output))


def count(status: int, output: str) -> tuple[int, list[str]]:
    """How many tests passed, and which failed. A job without a test runner is one test."""
    ran, failures = 1, []
    for total, failure in RUNNERS:
        if totals := re.findall(total, output, re.MULTILINE):
            failures = re.findall(failure, output, re.MULTILINE) if status else []
            # Swift counts the tests that ran, and the others those that passed.
            ran = int(totals[-1] or 0) + (len(failures) if "passed" in total else 0)
            break
    if ran == 0 and status in (0, PYTEST_FOUND_NO_TEST):
        failures = ["it ran no test"]
    if status and not failures:
        failures = [f"status {status}"]
    return max(0, ran - len(failures)), [line.removeprefix("failed: ") for line in failures]


def descendants() -> list[int]:
    """Of this process. A process group would not do, because daemons leave theirs."""
    children: dict[int, list[int]] = {}
    for process in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            parent = pathlib.Path("/proc", process, "stat").read_bytes().rpartition(b")")[2].split()[1]
            children.setdefault(int(parent), []).append(int(process))
    found, level = list[int](), [os.getpid()]
    while level := [child for each in level for child in children.pop(each, [])]:
        found += level
    return found


def send(number: signal.Signals) -> None:
    for process in descendants():
        # sudo passes the signal on to what runs as root.
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.kill(process, number)


def end_descendants() -> None:
    send(signal.SIGTERM)
    began = time.monotonic()
    with contextlib.suppress(ChildProcessError):
        while (waited := time.monotonic() - began) < 2 * GRACE:
            if waited > GRACE:
                send(signal.SIGKILL)
            if not os.waitpid(-1, os.WNOHANG)[0]:
                time.sleep(0.05)


def stop_waiting(*_: object) -> None:
    for number in ENDINGS:
        signal.signal(number, lambda *_: None)
    raise TimeoutError


def execute(job: Job, seconds: float, environment: dict[str, str], log: pathlib.Path) -> Result:
    """Needs a process of its own. That adopts the daemons of the job, such as a lab's, to count their time and to end them."""
    libc = ctypes.CDLL(None)
    libc.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    libc.prctl(PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)
    environment = environment | {each.variable: str(each.path) for each in job.inputs}
    line = f'{{ {job.command}\n}} 2>&1 | tee "$1"' if job.live else f'exec >>"$1" 2>&1\n{job.command}'
    log.write_text("")
    began, status = time.monotonic(), None
    with contextlib.suppress(TimeoutError):
        for number in ENDINGS:
            # Under nohup, a run outlives its terminal.
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, stop_waiting)
        signal.setitimer(signal.ITIMER_REAL, seconds)
        shell = subprocess.Popen(["bash", "-o", "pipefail", "-c", line, job.name, log], env=environment, stdin=subprocess.DEVNULL)
        while (ended := os.wait())[0] != shell.pid:
            pass
        status = shell.returncode = os.waitstatus_to_exitcode(ended[1])
        stop_waiting()
    wall = time.monotonic() - began
    if status != 0:
        end_descendants()
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    output = log.read_text(errors="replace")
    passed, failures = (0, [f"ended after {wall:.0f} s, as it had not finished; see {log}"]) if status is None else count(status, output)
    return Result(passed, failures, output, wall, used.ru_utime + used.ru_stime, was_ended=status is None)
