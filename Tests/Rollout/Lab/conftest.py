"""Every lab test needs root."""

import os

import pytest


def pytest_runtest_setup():
    if os.geteuid() != 0:
        pytest.exit("run the lab's tests as root, because they enter the lab's network", returncode=3)
