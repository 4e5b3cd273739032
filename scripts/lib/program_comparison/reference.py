"""The part `reference`: the schema, the explanations, the help texts, the manual page and the completions."""

import re
from collections.abc import Iterator

from .interface import SHOW_HIDDEN, list_commands, list_key_names
from .scenario import Baseline, Scenario


def make_scenarios(baseline: Baseline) -> Iterator[Scenario]:
    commands = list_commands(baseline)
    general = ["", "--help", "-h", "--version", "help", "help all", "help options", "help nonsense", "nonsense", "man",
               "completions bash", "completions zsh", "completions fish"]
    for name, prefix in (("help", "imagegen"), ("hidden-help", f"{SHOW_HIDDEN} imagegen")):
        yield Scenario(name, [f"{prefix} {words}" for words in [*general, *(f"{command} --help" for command in commands)]])
    yield Scenario("help-command", [f"imagegen help {command}" for command in commands])
    yield Scenario("schema", ["imagegen schema"])
    keys = [*list_key_names(baseline), "references"]
    # Starting `explain` takes much longer than explaining a key, so one line has all of them.
    rules = re.findall(r"(?m)^\s*([A-Z]{2}\d{3})\b", baseline.read_output("imagegen explain --list"))
    yield Scenario("explain", [f"imagegen explain --format {name} {words}" for name in ("text", "json")
                             for words in (" ".join(keys), " ".join(rules), "--list")])
