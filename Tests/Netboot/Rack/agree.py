"""Runs a command at a terminal, and answers each of its questions with yes.

usage: agree.py COMMAND…
"""
import os
import pty
import sys


def read(screen: int) -> bytes:
    shown = os.read(screen, 65536)
    if shown.rstrip().endswith(b"[y/N]"):
        os.write(screen, b"y\n")
    return shown


sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:], read)))
