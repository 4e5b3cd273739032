"""Tests that need a network, names and mounts of their own."""

import collections.abc
import functools
import os
import pathlib
import subprocess
import sys
import unittest

Test = collections.abc.Callable[[unittest.TestCase], None]


def run(*words: object) -> None:
    subprocess.run([str(word) for word in words], check=True)


def replace(path: str, text: str, folder: pathlib.Path) -> None:
    """Gives a file of this machine another text, for the isolated test alone."""
    own = folder / pathlib.Path(path).name
    own.write_text(text)
    run("mount", "--bind", own, path)


def isolated(test: Test) -> Test:
    """Runs a test in new namespaces, with a loopback interface and an empty /run."""

    @functools.wraps(test)
    def enter(case: unittest.TestCase) -> None:
        if os.environ.get("IMAGEGEN_ISOLATED"):
            run("ip", "link", "set", "lo", "up")
            run("mount", "-t", "tmpfs", "none", "/run")
            test(case)
            return
        # Root needs no user namespace, and in a chroot there is none.
        user = ["--map-root-user"] if os.geteuid() else []
        words = ["unshare", *user, "--net", "--mount", sys.executable, "-IB", "-m", "unittest", "discover",
                 "--start-directory", str(pathlib.Path(__file__).parent), "-k", case.id()]
        environment = dict(os.environ, IMAGEGEN_ISOLATED="1", PATH=os.environ["PATH"] + ":/usr/sbin:/sbin")
        ran = subprocess.run(words, capture_output=True, text=True, env=environment, timeout=900, check=False)
        case.assertTrue(ran.returncode == 0 and "\nRan 1 test " in ran.stderr, ran.stderr)

    return enter
