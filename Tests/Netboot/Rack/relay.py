"""Asks a DHCP server as a relay does, and prints the address, router and DNS server that it offers, or `nothing`.

usage: relay.py RELAY-ADDRESS SERVER MAC VENDOR-CLASS
"""
import socket
import struct
import sys

relay, server, mac, vendor = sys.argv[1:]
question = struct.pack("!4BI16x4s208s", 1, 1, 6, 1, 7, socket.inet_aton(relay), bytes.fromhex(mac.replace(":", "")))
question += bytes([99, 130, 83, 99, 53, 1, 1, 55, 2, 3, 6, 60, len(vendor)]) + vendor.encode() + b"\xff"
with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as link:
    link.bind((relay, 67))
    link.settimeout(10)
    link.sendto(question.ljust(300, b"\0"), (server, 67))
    try:
        answer = link.recv(2048)
    except TimeoutError:
        print("nothing")
        sys.exit()
options, rest = {}, answer[240:]
while rest[0] != 255:
    options[rest[0]], rest = rest[2:2 + rest[1]], rest[2 + rest[1]:]
print(*(socket.inet_ntoa(address) for address in (answer[16:20], options[3], options[6])))
