"""Answers SNTP with this machine's time, so that a node counts its clock as synchronised.

usage: clock.py ADDRESS
"""
import socket
import struct
import sys
import time

with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as link:
    link.bind((sys.argv[1], 123))
    while True:
        question, sender = link.recvfrom(512)
        now = struct.pack("!Q", int((time.time() + 2208988800) * 2**32))
        link.sendto(struct.pack("!BBbb8x4s", 0x24, 1, 6, -20, b"LOCL") + now + question[40:48] + now + now, sender)
