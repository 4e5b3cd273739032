"""The part `keys`: for each key of profiles, fleets that set it to its example, to each choice, and to invalid values."""

import re
import textwrap
import tomllib
from collections.abc import Iterable, Iterator

from .files import DATA, Entry, Tree, text_file
from .interface import Key, list_keys
from .scenario import COMMIT_ALL, Baseline, Scenario

TABLES = tomllib.loads((DATA / "keys.toml").read_text())
CONTEXTS = {key: context for context in TABLES["contexts"] for key in context["keys"]}
BASE = {f"work/base/{path}": text_file(text) for path, text in TABLES["base-files"].items()}
UNCHANGED_KEY = Key("user", "services/NAME.yaml", "user: keeper", ())
MOST_CHOICES = 12
UNIT = "[Unit]\nAfter=a.service\n[Service]\nExecStart=a :TARGET:\nRestart=sometimes\n"


def make_scenarios(baseline: Baseline) -> Iterator[Scenario]:
    keys = list_keys(baseline)
    fleet = make_fleet(UNCHANGED_KEY, UNCHANGED_KEY.example, "nixos", "own")
    prepared = baseline.load_record(Scenario("secrets", [], BASE | fleet, TABLES["preparation"])).files
    shared_files = {path: entry for path, entry in prepared.items() if not path.startswith("work/own")}
    tried_choices = set()
    for key in keys:
        # Every block device has the same keys, so their choices are tried only once.
        choices = (key.name.rpartition(".")[2] if key.name.startswith("disk.") else key.name, key.choices)
        if choices in tried_choices:
            key = key._replace(choices=())
        tried_choices.add(choices)
        yield make_lint_scenario(key) if key.files == ".imagegen.yaml" else make_scenario(key, shared_files)


def make_scenario(key: Key, shared_files: Tree) -> Scenario:
    example = TABLES["examples"].get(key.name, key.example)
    if key.name in TABLES["values"]:
        example = replace_value(example, TABLES["values"][key.name])
    variants = {target: (target, example) for target in TABLES["targets"]}
    # The keys of a device inside of another one are read alike for both targets.
    if key.name.startswith("disk.") and key.name.count(".") > 3:
        del variants["debian"]
    for index, choice in enumerate(key.choices[:MOST_CHOICES]):
        if (text := replace_value(example, choice)) != example:
            target = "debian" if find_longest_prefix(key.name, TABLES["debian-keys"]) else "nixos"
            variants[f"choice-{index}"] = (target, text)
    files, lines = dict(shared_files), []
    for directory, (target, text) in variants.items():
        files |= make_fleet(key, text, target, directory)
        options = f"--profiles {directory} --out out/{directory} node01"
        lines.append(f"imagegen check --explain node01 {options} && imagegen build {options}")
    for index, value in enumerate(TABLES["invalid-values"]):
        files |= make_fleet(key, replace_value(example, value), "nixos", f"invalid/value-{index}")
    # A source directory must be in a git repository.
    preparation = [COMMIT_ALL] if any(re.search(rb"source:|build:|from: git", entry.content) for entry in files.values()) else []
    return Scenario(key.name, [*lines, "imagegen check --profiles invalid"], files, preparation)


def make_lint_scenario(key: Key) -> Scenario:
    texts = [key.example, *(replace_value(key.example, value) for value in (*key.choices, *TABLES["invalid-values"]))]
    files = {}
    for index, text in enumerate(texts):
        files[f"work/{index}/.imagegen.yaml"] = text_file(text + "\n")
        for path in ("a.service", "vendor/old/b.service", "files/data.mount"):
            files[f"work/{index}/{path}"] = text_file(UNIT)
    return Scenario(key.name, [f"cd {index} && imagegen lint ." for index in range(len(texts))], files)


def replace_value(example: str, value: str) -> str:
    """Replaces the value in the last line of an example."""
    above, newline, last = example.rpartition("\n")
    return f"{above}{newline}{last.partition(':')[0]}: {value}"


def find_longest_prefix(name: str, prefixes: Iterable[str]) -> str:
    """Returns the longest of the dotted paths that leads to `name`, or the empty path."""
    return max((prefix for prefix in prefixes if f"{name}.".startswith(f"{prefix}.")), key=len, default="")


def remove_prefix(name: str, prefix: str) -> str:
    return name.removeprefix(prefix).removeprefix(".")


def make_context(name: str) -> tuple[list[str], str]:
    """Returns the settings of the roles that a key needs, and the service in which to set it."""
    disks = TABLES["disks"]
    prefix = find_longest_prefix(name, CONTEXTS)
    device = find_longest_prefix(name, disks["devices"])
    if len(device) > len(prefix):
        inner_key = remove_prefix(name, device)
        kind = find_longest_prefix(remove_prefix(inner_key, "luks"), disks["contents"])
        content = disks["contents"][kind]
        if inner_key.startswith("luks"):
            content = f"luks: {{{content}}}" if "secret:" in content else f"luks: {{secret: other, {content}}}"
        layers = [disks["requirements"].get(kind, ""), disks["devices"][device].replace("CONTENT", content)]
        return [disks["custom"], *(f"disk: {{{layer}}}" for layer in layers if layer)], "store"
    context = CONTEXTS[prefix]
    contents = context.get("contents", {"": ""})
    settings = context["settings"].replace("CONTENT", contents[find_longest_prefix(remove_prefix(name, prefix), contents)])
    return [settings] if name.startswith("disk") else [disks["default"], settings], context.get("service", "store")


def make_fleet(key: Key, text: str, target: str, directory: str) -> Tree:
    """Returns a fleet that uses `base`, and whose node01 has the given text for a key."""
    roles, service = make_context(key.name)
    # The context already has a layout, a root file system, and the source of a container.
    if key.name.startswith("disk.") and key.name != "disk.layout":
        text = re.sub(r"mount: /(?=[,}])", "mount: /data", text.replace("\n  layout: lvm", ""))
    text = text.replace("\n  build: ../..\n", "\n")
    fleet = f"uses: {'../' * (directory.count('/') + 1)}base\n"
    files = {}
    if key.files == "fleet.yaml":
        fleet = (fleet if key.name != "uses" else "") + text + "\n"
    elif key.name == "service":
        files["services/store.yaml"] = text + "\n"
    elif key.files.startswith(("services/", "in place of")):
        roles.append(f"override:\n  {service}:\n{textwrap.indent(text, '    ')}")
    else:
        roles.append(text)
    if not re.search(r"(?m)^fleet:", fleet):
        # Fleets in one directory need different names. The others keep the name of the secret store.
        fleet += f"fleet: {{schema: 1, name: {directory.removeprefix('invalid/') if 'invalid/' in directory else 'base'}, imagegen: 0.6.0}}\n"
    files["fleet.yaml"] = fleet
    roles.insert(0, TABLES["targets"][target])
    files |= {f"roles/layer-{index}.yaml": f"role: layer-{index}\n{settings}\n" for index, settings in enumerate(roles)}
    files["nodes/node01.yaml"] = f"node: node01\nroles: [all, {', '.join(f'layer-{index}' for index in range(len(roles)))}]\n"
    profiles = "".join(files.values())
    files |= {path: content for path, content in TABLES["own-files"].items()
              if re.search(rf"[ \[]{path.partition('/')[0]}[/,}}\n]", profiles)}
    return {f"work/{directory}/{path}": make_file(content) for path, content in files.items()}


def make_file(text: str) -> Entry:
    entry = text_file(text)
    return entry._replace(mode=entry.mode | 0o111) if text.startswith("#!") else entry
