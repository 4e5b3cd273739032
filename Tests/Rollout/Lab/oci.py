"""Makes container images without an engine: a layer with the static busybox, and one with some files."""

import functools
import gzip
import hashlib
import io
import json
import pathlib
import tarfile

TYPE = "application/vnd.oci.image."
PROGRAMS = ("sh", "httpd", "cat", "id", "sleep", "grep", "test", "touch", "chown", "su", "mkdir")


def packed(files, links=()):
    """Names that end in a slash are directories. Texts that begin with #! are programs, and those with an arrow are links."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for name, content in files.items():
            content = content.encode() if isinstance(content, str) else content
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), 0o755 if content.startswith((b"#!", b"\x7fELF")) else 0o644
            if name.endswith("/"):
                member.type, member.mode = tarfile.DIRTYPE, 0o755
            if content.startswith(b"-> "):
                member.type, member.size, member.linkname = tarfile.SYMTYPE, 0, content[3:].decode()
            archive.addfile(member, io.BytesIO(content))
        for name in links:
            member = tarfile.TarInfo(name)
            member.type, member.linkname = tarfile.SYMTYPE, "busybox"
            archive.addfile(member)
    return stream.getvalue()


def digest(content):
    return hashlib.sha256(content).hexdigest()


@functools.cache
def base():
    return packed({"bin/": "", "etc/": "", "bin/busybox": pathlib.Path("/bin/busybox").read_bytes(), "etc/group": "root:x:0:\napp:x:1234:\n",
                   "etc/passwd": "root:x:0:0::/:/bin/sh\napp:x:1234:1234::/:/bin/sh\n"}, [f"bin/{name}" for name in PROGRAMS])


class Image:
    def __init__(self, files, architecture="amd64", **settings):
        self.layers = [base(), packed(files)]
        self.configuration = json.dumps({
            "os": "linux", "architecture": architecture, "config": {"Env": ["PATH=/bin"]} | settings,
            "rootfs": {"type": "layers", "diff_ids": ["sha256:" + digest(layer) for layer in self.layers]}}).encode()
        self.id, self.architecture = digest(self.configuration), architecture

    def legacy(self):
        """The files of `docker save` before version 25."""
        layers = {f"{number}/layer.tar": layer for number, layer in enumerate(self.layers)}
        return layers | {f"{self.id}.json": self.configuration,
                         "manifest.json": json.dumps([{"Config": f"{self.id}.json", "Layers": list(layers)}])}

    def save(self, path):
        path.write_bytes(packed(layout(self)))
        return self


def layout(*images, as_list=False):
    """The files of an OCI directory. `as_list`: the images are the platforms of one."""
    files = {"oci-layout": '{"imageLayoutVersion": "1.0.0"}'}

    def blob(kind, content):
        content = content if isinstance(content, bytes) else json.dumps({"schemaVersion": 2, "mediaType": TYPE + kind} | content).encode()
        files[f"blobs/sha256/{digest(content)}"] = content
        return {"mediaType": TYPE + kind, "digest": "sha256:" + digest(content), "size": len(content)}

    manifests = [blob("manifest.v1+json", {"config": blob("config.v1+json", image.configuration),
                                           "layers": [blob("layer.v1.tar+gzip", gzip.compress(layer, 1, mtime=0)) for layer in image.layers]})
                 | {"platform": {"os": "linux", "architecture": image.architecture}} for image in images]
    if as_list:
        manifests = [blob("index.v1+json", {"manifests": manifests})]
    return files | {"index.json": json.dumps({"schemaVersion": 2, "manifests": manifests})}
