#!/usr/bin/env python3
"""Asks Podman's generator what it makes of Quadlets. It only prints."""
import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

# By type: the least that it takes.
LEAST = {
    "artifact": "[Artifact]\nArtifact=registry.example/a\n",
    "build": "[Build]\nImageTag=registry.example/a\nFile=/srv/Containerfile\n",
    "container": "[Container]\nImage=registry.example/a\n",
    "image": "[Image]\nImage=registry.example/a\n",
    "kube": "[Kube]\nYaml=/srv/a.yaml\n",
    "network": "[Network]\n",
    "pod": "[Pod]\n",
    "volume": "[Volume]\n",
}


@dataclass
class Generated:
    # By file: why it has no service.
    refused: dict[str, str]
    # By file: the text of its service, after a comment with its name.
    services: dict[str, str]


class Generator:
    def __init__(self, prefix: Path):
        self.program = prefix / "libexec/podman/quadlet"
        self.version = subprocess.run([self.program, "-version"], capture_output=True, text=True, check=True).stdout.strip()

    def run(self, files: dict[str, str]) -> Generated:
        with tempfile.TemporaryDirectory() as directory:
            for name, text in files.items():
                Path(directory, name).parent.mkdir(exist_ok=True)
                Path(directory, name).write_text(text)
            done = subprocess.run(
                [self.program, "-dryrun", "-no-kmsg-log"], capture_output=True, text=True, check=False,
                env={"PODMAN": "/usr/bin/podman", "QUADLET_UNIT_DIRS": directory})
        services = {}
        for text in re.split("^---(?=.*---$)", done.stdout, flags=re.MULTILINE)[1:]:
            source = re.findall("^SourcePath=.*/(.*)", text, re.MULTILINE)[-1]
            services[source] = "# " + text.replace("---\n", "\n", 1)
        said = dict(re.findall(r'(?:converting|loading) "(?:[^"]*/)?([^"/]*)"[:,] (.*)', done.stderr))
        return Generated({name: said.get(name, "") for name in files if "/" not in name and name not in services}, services)
