"""Lists the old program's commands, options and profile keys."""

import json
import re
from collections.abc import Iterator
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


def list_key_names(baseline: Baseline) -> list[str]:
    """Returns the path of each key in the JSON Schema, with NAME for a name that the fleet chooses."""
    definitions = json.loads(baseline.read_output("imagegen schema"))["$defs"]

    def walk(schema: Any, path: tuple[str, ...], references: tuple[str, ...]) -> Iterator[str]:
        if not isinstance(schema, dict):
            return
        name = schema.get("$ref", "").removeprefix("#/$defs/")
        if name and name not in references:
            yield from walk(definitions[name], path, (*references, name))
        for key, value in schema.get("properties", {}).items():
            if key[-1] not in "+-=":
                yield ".".join((*path, key))
                # These two repeat the keys of a node and of a service.
                if key not in ("defaults", "override"):
                    yield from walk(value, (*path, key), references)
        for value in [*schema.get("patternProperties", {}).values(), schema.get("additionalProperties")]:
            yield from walk(value, (*path, "NAME"), references)
        for alternative in [*schema.get("anyOf", []), *schema.get("oneOf", []), *schema.get("allOf", [])]:
            yield from walk(alternative, path, references)

    # References are listed once, and not below each key that takes one.
    roots = ("fleet", "service", "role", "node", "reference", "linters-settings")
    return sorted({name for root in roots for name in walk(definitions[root], (), ("reference", "content", "literal"))})


def list_keys(baseline: Baseline) -> list[Key]:
    names = " ".join(list_key_names(baseline))
    answer = json.loads(baseline.read_output(f"imagegen explain --format json references {names}"))
    return sorted({Key(key["key"], key["where"], key["example"]) for key in answer["keys"]})
