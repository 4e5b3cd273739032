"""Every job of `deploy` with every one of its options, as aad38e4a had them. No node answers."""

import concurrent.futures
import os

PIN = "node01=SHA256:" + "A" * 43
# Each option with a value that the fleet in team/ accepts.
OPTIONS = {
    "all": "", "yes": "", "dry-run": "", "canary": "node02", "at-once": "2", "without": "node03", "interrupt": "store",
    "together": "store", "skip": "ND041", "pin": PIN, "offline": "", "allow-failed": "other.service", "reboot": "always",
    "confirm-within": "5min", "allow-downgrade": "", "replace-key": "token", "kexec": "/dev/null", "wipe": "disk1",
    "mirror": "http://127.0.0.1/debian", "secrets-only": "", "resume": "", "rollback": "", "upgrade": "", "restart": "app",
    "remove": "node02", "install": "", "restore-secret": "token", "recover-secret": "token", "start-anew": "",
}
JOBS = ["", *list(OPTIONS)[list(OPTIONS).index("secrets-only"):]]


def words(*options):
    return " ".join(f"--{option} {OPTIONS[option]}".strip() for option in options if option)


def former_line(job, option):
    return f"deploy {'' if option == 'all' else 'shop '}{words(job, option)}".strip()


def run_all(places, lines):
    """Status and all output of each line of imagegen. Those of one list share a directory."""
    def run(part):
        with places.directory() as directory:
            results = {line: places.programs.run(f"imagegen {line}", directory / "team") for line in part}
        return {line: (status, output + errors) for line, (status, output, errors) in results.items()}

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return {line: result for part in pool.map(run, lines) for line, result in part.items()}


def former_results(places):
    return run_all(places, [[former_line(job, option) for option in ["", *OPTIONS] if not option or option != job] for job in JOBS])
