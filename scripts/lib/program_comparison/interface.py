"""Lists the old program's commands, options and profile keys."""

import json
import re
from typing import Any, NamedTuple

from .scenario import Baseline

# With this variable, help and completions include hidden commands and options.
SHOW_HIDDEN = "IMAGEGEN_HELP=all"
# A branch of the completions for zsh: a command, a subcommand, or `*` for a command without its subcommand.
BRANCH = re.compile(r"^(    |        )([a-z*-]+)\)\n(?: *words=[^\n]*\n)?(?: *_arguments \\\n(.*?) && ret=0$)?",
                    re.DOTALL | re.MULTILINE)


class Key(NamedTuple):
    """A key of profiles, as `imagegen explain` describes it."""

    name: str
    files: str
    example: str
    choices: tuple[str, ...]


def list_commands(baseline: Baseline) -> dict[str, str]:
    """Returns each command and subcommand, with its completions for zsh."""
    commands = {}
    parent = ""
    for indentation, name, arguments in BRANCH.findall(baseline.read_output(f"{SHOW_HIDDEN} imagegen completions zsh")):
        if len(indentation) == 4:
            parent = name
        if parent != "*":
            commands[parent if name in (parent, "*") else f"{parent} {name}"] = arguments
    return commands


def list_key_names(baseline: Baseline) -> dict[str, tuple[str, ...]]:
    """Returns the path of each key in the JSON Schema, with its choices. NAME stands for a name that the fleet chooses."""
    definitions = json.loads(baseline.read_output("imagegen schema"))["$defs"]
    choices: dict[str, set[str]] = {}

    def walk(schema: Any, path: str, references: tuple[str, ...]) -> None:
        if not isinstance(schema, dict):
            return
        name = schema.get("$ref", "").removeprefix("#/$defs/")
        if name and name not in references:
            walk(definitions[name], path, (*references, name))
        if path in choices:
            words = [True, False] if schema.get("type") == "boolean" else schema.get("enum", [])
            choices[path].update(word if isinstance(word, str) else json.dumps(word) for word in words)
        for key, value in schema.get("properties", {}).items():
            if key[-1] not in "+-=":
                child = f"{path}.{key}".removeprefix(".")
                choices.setdefault(child, set())
                # These two repeat the keys of a node and of a service.
                if key not in ("defaults", "override"):
                    walk(value, child, references)
        for value in [*schema.get("patternProperties", {}).values(), schema.get("additionalProperties")]:
            walk(value, f"{path}.NAME", references)
        for alternative in [*schema.get("anyOf", []), *schema.get("oneOf", []), *schema.get("allOf", [])]:
            walk(alternative, path, references)

    # References are listed once, and not below each key that takes one.
    for root in ("fleet", "service", "role", "node", "reference", "linters-settings"):
        walk(definitions[root], "", ("reference", "content", "literal"))
    return {name: tuple(sorted(words)) for name, words in sorted(choices.items())}


def list_keys(baseline: Baseline) -> list[Key]:
    choices = list_key_names(baseline)
    answer = json.loads(baseline.read_output(f"imagegen explain --format json references {' '.join(choices)}"))
    keys = {Key(key["key"], key["where"], key["example"], choices.get(key["key"], ())) for key in answer["keys"]}
    # For this name, `explain` shows a rule instead.
    keys.add(Key("cluster-config", "fleet.yaml", "cluster-config: {primary: store, groups: [store], tls: cluster}", ()))
    return sorted(keys)
