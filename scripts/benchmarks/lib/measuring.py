"""Measures commands, and prints figures. Tests/figures.toml has their limits."""

import contextlib
import dataclasses
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

ROOT: pathlib.Path = pathlib.Path(__file__).resolve().parents[3]
Command = Sequence[str | pathlib.Path]


@dataclasses.dataclass(frozen=True)
class Usage:
    """What one run of a command took."""

    seconds: float
    processor_seconds: float
    # The largest resident set. It is never less than that of this process, from which the command starts.
    kilobytes: int


def find_imagegen() -> str:
    """Returns $IMAGEGEN, or else an up-to-date optimised build. Exits if the program is not optimised."""
    program = subprocess.check_output([ROOT / "scripts/lib/program"], text=True).strip()
    if status := subprocess.call([ROOT / "scripts/lib/optimised", program]):
        sys.exit(status)
    return program


@contextlib.contextmanager
def temporary_project() -> Iterator[pathlib.Path]:
    """Makes a new directory in $TMPDIR the current one, and removes it afterwards."""
    with tempfile.TemporaryDirectory(prefix="benchmark.") as directory, contextlib.chdir(directory):
        yield pathlib.Path(directory)


def measure(command: Command, statuses: Sequence[int] = (0,)) -> Usage:
    """Runs the command once, and exits with its errors if it ends with another status than these."""
    with tempfile.TemporaryFile() as errors:
        start = time.monotonic()
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=errors)
        _, status, usage = os.wait4(process.pid, 0)
        seconds = time.monotonic() - start
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode not in statuses:
            errors.seek(0)
            sys.exit(f"{' '.join(map(str, command[:8]))}: status {process.returncode}\n"
                     + errors.read(4000).decode(errors="replace"))
    return Usage(seconds, usage.ru_utime + usage.ru_stime, usage.ru_maxrss)


def measure_shell(line: str) -> Usage:
    return measure(["bash", "-e", "-o", "pipefail", "-c", line])


def count_instructions(command: Command) -> float:
    """Returns how many million instructions the command runs, without those of the kernel."""
    with tempfile.NamedTemporaryFile() as counts:
        measure(["valgrind", "--tool=cachegrind", "--cache-sim=no", f"--cachegrind-out-file={counts.name}", *command])
        return int(counts.read().rpartition(b"summary:")[2]) / 1e6


def compare_processor_times(command: Command, peer: Command, turns: int, statuses: Sequence[int] = (0,)) -> float:
    """Returns how many times as long the command takes as its peer, as the median of several turns.

    A shared machine's speed drifts within seconds, so each run is compared with the peer's runs before and after it.
    """
    ratios = []
    before = measure(peer, statuses).processor_seconds
    for _ in range(turns):
        seconds = measure(command, statuses).processor_seconds
        after = measure(peer, statuses).processor_seconds
        ratios.append(2 * seconds / (before + after))
        before = after
    return statistics.median(ratios)


def print_figure(name: str, value: float) -> None:
    print(f"figure: {name} {value:.5g}", flush=True)
