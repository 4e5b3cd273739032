"""Bundles of plain files, written after the format's description, without imagegen.

bundle.py FOLDER NAME COUNT SIZE [SEQUENCE]: so many files of so many bytes, FOLDER/NAME, signed with FOLDER/key;
FOLDER/root is told to trust that key. $IMAGEGEN_ARCHITECTURE: that of the node, if it is not x86_64.
"""

import base64
import hashlib
import json
import os
import subprocess
import sys

ARCHITECTURE = os.environ.get("IMAGEGEN_ARCHITECTURE", "x86_64")


def trust(key, folder):
    """Writes the public half of a key to FOLDER/release.pub; its identifier."""
    public = subprocess.run(["openssl", "pkey", "-in", key, "-pubout", "-outform", "DER"],
                            capture_output=True, check=True).stdout[-32:]
    identifier = hashlib.sha256(public).hexdigest()[:16]
    os.makedirs(folder, mode=0o755, exist_ok=True)
    with open(folder + "/release.pub", "w") as file:
        file.write("ed25519 %s %s\n" % (identifier, base64.b64encode(public).decode()))
    return identifier


def header(name, size):
    def octal(value, digits): return b"%0*o" % (digits, value)
    block = bytearray(512)
    for at, text in [(0, name.encode()), (100, octal(0o444, 7)), (108, octal(0, 7)), (116, octal(0, 7)),
                     (124, octal(size, 11)), (136, octal(0, 11)), (156, b"0"), (257, b"ustar\x0000"), (265, b"root"),
                     (297, b"root"), (329, octal(0, 7)), (337, octal(0, 7)), (148, b" " * 8)]:
        block[at:at + len(text)] = text
    block[148:156] = octal(sum(block), 6) + b"\0 "
    return bytes(block)


def write(path, key, identifier, contents, sequence=1, users=()):
    """A bundle of these files, bytes by path. Each of the users is made by the release."""
    blobs, files, folders = {}, [], set()
    for name, content in sorted(contents.items()):
        digest = hashlib.sha256(content).hexdigest()
        blobs[digest] = content
        files.append({"path": name, "type": "file", "class": "config", "mode": "0644", "user": "root", "group": "root",
                      "size": len(content), "sha256": digest, "blob": "blobs/" + digest, "enc": "raw"})
        parts = name.split("/")[:-1]
        folders.update("/".join(parts[:count]) for count in range(1, len(parts) + 1))
    sizes = [file["size"] for file in files]
    manifest = {
        "format": "imagegen.bundle/1", "name": "magnus", "version": "1.0.0", "sequence": sequence,
        "source_date_epoch": 1765497600, "set_digest": "0" * 64,
        "target": {"node": "magnus", "fleet": "unibus", "arch": ARCHITECTURE, "os": {"id": "debian", "version_min": "12"}},
        "limits": {"total_plain_bytes": sum(sizes), "max_file": max(sizes), "files": len(files), "dirs": len(folders)},
        "requires": {"systemd_min": 252, "commands": [], "kernel": {"modules": [], "sysctl": []}, "layout": [], "disk": [],
                     "users": [{"name": name, "create": True} for name in users], "ports": [], "peers": [], "quorum": []},
        "directories": sorted(folders), "files": files, "secrets": [], "units": [],
        "activation": {"mode": "rolling"}, "attest": [], "builder": {"tool": "imagegen", "version": "0.1.0"}}
    text = json.dumps(manifest, sort_keys=True, separators=(",", ":")).encode()
    with open(path + ".message", "wb") as file:
        file.write(b"imagegen/bundle/v1\0" + text)
    signature = subprocess.run(["openssl", "pkeyutl", "-sign", "-inkey", key, "-rawin", "-in", path + ".message"],
                               capture_output=True, check=True).stdout
    os.remove(path + ".message")
    line = b"ed25519 %s %s\n" % (identifier.encode(), base64.b64encode(signature))
    with open(path, "wb") as file:
        members = [("imagegen-bundle", b"imagegen.bundle/1\n"), ("manifest.json", text), ("manifest.sig", line)]
        for member, content in members + [("blobs/" + digest, blobs[digest]) for digest in sorted(blobs)]:
            file.write(header(member, len(content)) + content + bytes(-len(content) % 512))
        file.write(bytes(1024))


def main(work, name, count, size, sequence=1):
    contents = {}
    for index in range(int(count)):
        seed = hashlib.sha256(b"%d" % (index * int(sequence))).digest()
        contents["opt/demo/%05d" % index] = (seed * (int(size) // 32 + 1))[:int(size)]
    identifier = trust(work + "/key", work + "/root/etc/imagegen/keys.d")
    write(work + "/" + name, work + "/key", identifier, contents, int(sequence))


if __name__ == "__main__":
    main(*sys.argv[1:])
