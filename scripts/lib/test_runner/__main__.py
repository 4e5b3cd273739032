"""Installs and compiles what a suite of tests needs, and runs its jobs side by side.

The output of each job is kept in .build/logs. $IMAGEGEN names a program to test instead of a new build.
"""

import argparse
import math
import os
import re
import shutil
import signal
import subprocess
import sys

from . import figures, logs, reports
from .execution import Result
from .jobs import LOCAL_SUITES, ROOT, SUITES, Job, UsageError, require
from .schedule import Queue
from .selection import add_prerequisites, require_matching_tests, select
from .table import Table


def parse_shard(text: str) -> slice:
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(f"{text} is not a shard; write 1/3, 2/3 or 3/3 for one of three")
    return slice(int(match[1]) - 1, None, int(match[2]))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/test", usage="%(prog)s [SUITE] [NAME…] [OPTION…]", description=__doc__,
        epilog="suites:\n" + "\n".join(f"  {name:9}{summary}" for name, summary in SUITES.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="a job, with wildcards; JOB::WORD for some of its Python tests")
    parser.add_argument("--list", action="store_true", help="print the jobs, and run nothing")
    parser.add_argument("--shard", type=parse_shard, default=slice(None), metavar="K/N", help="run the Kth of N shares")
    parser.add_argument("--resume", action="store_true", help="leave out the jobs that passed in their last run")
    parser.add_argument("--minutes", type=float, default=math.inf, metavar="N",
                        help="end after N minutes; what is left fails, except in soak")
    arguments = parser.parse_intermixed_args()
    if not arguments.minutes > 0:
        parser.error("--minutes takes a number above 0")
    if arguments.list and arguments.minutes != math.inf:
        parser.error("--list runs nothing, so --minutes has no effect; remove one of them")
    arguments.suite = arguments.names.pop(0) if arguments.names and arguments.names[0] in SUITES else "default"
    return arguments


def choose_accelerator() -> str:
    accelerator = require(os.environ.get("VM_ACCEL") or "tcg", ["tcg", "kvm"], "VM_ACCEL cannot be")
    if accelerator == "kvm" and not os.access("/dev/kvm", os.R_OK | os.W_OK):
        raise UsageError("VM_ACCEL is kvm, but /dev/kvm cannot be opened; unset the variable to emulate the processor")
    return accelerator


def make_environment(suite: str) -> dict[str, str]:
    build = (os.environ.get("IMAGEGEN_BUILD") or "unoptimised") if suite in LOCAL_SUITES else "optimised"
    require(build, ["optimised", "unoptimised"], "IMAGEGEN_BUILD cannot be")
    python = ROOT / ".build/bin/python3"
    if not python.is_symlink():
        python.parent.mkdir(parents=True, exist_ok=True)
        python.symlink_to(sys.executable)
    # Tests sync many small files, and few of them are about this machine's disk.
    has_memory = (os.access("/dev/shm", os.W_OK) and shutil.disk_usage("/dev/shm").free > 4 << 30
                  and not os.statvfs("/dev/shm").f_flag & os.ST_NOEXEC)
    return os.environ | {
        # Tests need Debian's Python, and a user's PATH has no sbin.
        "PATH": f"{python.parent}:{os.environ['PATH']}:/usr/sbin:/sbin",
        "IMAGEGEN": str(ROOT / (os.environ.get("IMAGEGEN") or f".build/{build}/release/imagegen")),
        "IMAGEGEN_BUILD": build,
        "VM_ACCEL": choose_accelerator(),
        "SCRATCH": os.environ.get("TMPDIR") or ("/dev/shm" if has_memory else "/tmp"),
    }


def package_groups(suite: str) -> list[str]:
    """Returns the groups of scripts/packages that a suite needs."""
    if suite == "quick":
        return ["quick"]
    return ["test"] if suite in ("default", "ci") else ["test", "slow"]


def record_figures(queue: Queue) -> None:
    """Writes what the benchmarks have measured into the manual."""
    outputs = {name: result.output for name, result in queue.results.items() if "figure: " in result.output}
    if outputs:
        version = subprocess.check_output([queue.environment["IMAGEGEN"], "--version"], text=True).split()[1]
        figures.update_manual(queue.figures, outputs, version)
        print(f"the rows of the measured figures are rewritten in {figures.PAGE}")


def run(table: Table, jobs: list[Job], suite: str, minutes: float) -> int:
    """Runs the jobs, and returns the exit status."""
    queue = Queue(make_environment(suite), minutes, skips_late_jobs=suite == "soak", figures=table.figures)
    logs.DIRECTORY.mkdir(parents=True, exist_ok=True)
    for job in jobs:
        logs.forget_pass(job)
    if status := subprocess.call(["scripts/setup", *package_groups(suite)]):
        return status
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        queue.run(jobs)
    except KeyboardInterrupt:
        queue.results["the run"] = Result(0, ["interrupted; add --resume to continue it"])
    finally:
        queue.stop()
    if suite == "bench":
        record_figures(queue)
    reports.print_summary(queue)
    return 1 if any(result.failures for result in queue.results.values()) else 0


def main() -> int:
    arguments = parse_arguments()
    os.chdir(ROOT)
    table = Table(includes_lab=arguments.suite not in LOCAL_SUITES)
    if os.environ.get("IMAGEGEN"):
        table.jobs["programs"] = Job("programs", table.jobs["programs"].suite, run='"$IMAGEGEN" --version', needs=(), live=True)
    jobs = select(table, arguments.suite, arguments.names)[arguments.shard]
    if arguments.resume:
        remaining = [job for job in jobs if not logs.has_passed(job)]
        print(f"{len(jobs) - len(remaining)} of {len(jobs)} jobs passed in their last run, and are left out", file=sys.stderr)
        jobs = remaining
    if arguments.list:
        for job in (each for each in jobs if each.keywords):
            require_matching_tests(job, make_environment(arguments.suite))
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        reports.print_list(jobs)
        return 0
    return run(table, add_prerequisites(table, jobs), arguments.suite, arguments.minutes)


try:
    sys.exit(main())
except UsageError as error:
    print(f"scripts/test: {error}", file=sys.stderr)
    sys.exit(2)
except KeyboardInterrupt:
    sys.exit("scripts/test: interrupted")
