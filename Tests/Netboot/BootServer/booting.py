"""What machines would boot, read from a root's DHCP files and scripts as dnsmasq and iPXE read them."""

import dataclasses
import re

DISK, IMAGE, ARMED, SILENCE = "its disk", "the image", "an order to wipe", "no answer"


@dataclasses.dataclass
class Boot:
    kind: str
    node: str | None = None
    words: dict = dataclasses.field(default_factory=dict)
    files: list = dataclasses.field(default_factory=list)

    @property
    def nonce(self):
        return self.words.get("imagegen.nonce")

    @property
    def until(self):
        """The last second in which it wipes without asking at its console."""
        return float(self.words.get("imagegen.valid", "0-inf").split("-")[1])


def run_script(path):
    text = path.read_text()
    node = re.search(r" node=(\S+)", text)
    kernel = re.search(r"(?m)^kernel .*", text)
    if not kernel:
        assert "sanboot" in text, text
        return Boot(DISK, node and node[1])
    store = path.parent / re.search(r"(?m)^set s (\S+)", text)[1]
    files = re.findall(r"\$\{s\}/(\S+)", text)
    assert all((store / file).exists() for file in files), f"{path} loads a file that is missing"
    words = dict(re.findall(r"(\S+?)=(\S+)", kernel[0]))
    return Boot(ARMED if "imagegen.nonce" in words else IMAGE, node and node[1], words, files)


class Served:
    """The generation that a root serves now. `served[MAC]` is what that card boots."""

    def __init__(self, root):
        current = root / "current"
        self.generation = current.readlink().name
        self.dhcp = (current / "dhcp/dnsmasq.conf").read_text()
        self.leases = {card: line.split(",") for file in current.glob("dhcp/hosts.d/*")
                       for line in file.read_text().splitlines() for card in re.findall(r"(?:\w\w:){5}\w\w", line)}
        scripts = root / re.search(r"set g \.\./\.\./(\S+)", (current / "http/boot.ipxe").read_text())[1]
        self.scripts = {file.stem.replace("-", ":"): run_script(file) for file in sorted(scripts.glob("mac/*.ipxe"))}
        self.unknown = Boot(run_script(scripts / "unknown.ipxe").kind)

    def __getitem__(self, card):
        if card not in self.leases and re.search(r"(?m)^dhcp-ignore=(?!.*booting)", self.dhcp):
            return Boot(SILENCE)
        return self.scripts.get(card, self.unknown)

    def cards(self):
        """The MAC addresses of each node."""
        cards = {}
        for card, boot in self.scripts.items():
            if boot.node:
                cards.setdefault(boot.node, set()).add(card)
        return cards

    def kinds(self):
        return {boot.node: self[card].kind for card, boot in self.scripts.items()}
