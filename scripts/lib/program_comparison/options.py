"""The part `options`: each option of each command with valid and invalid values, wrong operands, and pairs of these."""

import dataclasses
import itertools
import re
import shlex
import stat
import tomllib
from collections.abc import Iterator
from typing import NamedTuple

from . import keys
from .files import DATA, REPOSITORY, Entry, Tree, read_inputs
from .interface import SHOW_HIDDEN, list_commands
from .sandbox import ComparisonError
from .scenario import COMMIT_ALL, Baseline, Scenario

TABLES = tomllib.loads((DATA / "options.toml").read_text())
STORED_FILES = REPOSITORY / "Tests/Compatibility/recorded/1e6b610a/stored.tar.xz"
INVALID_VALUE = "not/valid !"
COMMON_OPTIONS = ("--profiles", "--out", "--secrets", "--identity", "--format", "--jobs", "--quiet", "--color")
# A word of zsh's _arguments, such as '(--jobs -j)--jobs=[help]:N:action'.
COMPLETION = re.compile(r"\*?(?:\([^)]*\))?(--?[a-z][a-z-]*)([=+]?)\[(?:\\.|[^\]\\])*\](.*)", re.DOTALL)
# `ssh -G` only prints its configuration, which imagegen reads before it connects.
STAND_IN = """#!/bin/sh
case "${0##*/} $1" in "ssh -G") exec /usr/bin/ssh "$@" ;; esac
printf '%s\\n' "${0##*/} $*" >>/tmp/files/calls
exit 255
"""
# This one accepts the connection, so that it also records what imagegen would run on the node.
ANSWERING_SSH = STAND_IN.replace("exit 255", 'case $1 in -f | -O) exit 0 ;; esac\nexit 1')


class Option(NamedTuple):
    name: str
    # The valid values to try, or only `None` if the option takes no value.
    values: list[str | None]


@dataclasses.dataclass(frozen=True)
class CommandLine:
    command: str
    operands: list[str]
    options: dict[str, str | None]
    # `--` and the words after it.
    passed_on: list[str]

    @staticmethod
    def parse(command: str, arguments: str) -> "CommandLine":
        words = arguments.split()
        end = words.index("--") if "--" in words else len(words)
        options = [word.partition("=") for word in words[:end] if word.startswith("--")]
        operands = [word for word in words[:end] if not word.startswith("--")]
        return CommandLine(command, operands, {name: value or None for name, _, value in options}, words[end:])

    def adding(self, options: dict[str, str | None]) -> "CommandLine":
        return dataclasses.replace(self, options=self.options | options)

    def __str__(self) -> str:
        options = [word for pair in self.options.items() for word in pair if word is not None]
        return shlex.join(["imagegen", *self.command.split(), *self.operands, *options, *self.passed_on])


def make_scenarios(baseline: Baseline) -> Iterator[Scenario]:
    files = prepare_project(baseline)
    for command, completions in list_commands(baseline).items():
        if command not in TABLES["commands"]:
            raise ComparisonError(f"options.toml has no arguments for `{command}`")
        usual = CommandLine.parse(command, TABLES["commands"][command])
        options = list(read_options(command, completions))
        require_all_options(command, options, baseline)
        lines = [*vary_operands(usual), *vary_options(usual, options)]
        inputs = files | {"bin/ssh": keys.make_file(ANSWERING_SSH)} if command in TABLES["connected"] else files
        yield Scenario(command, list(dict.fromkeys(map(str, lines))), inputs, resets_files=True)
        if command not in TABLES["without-pairs"]:
            lines = list(make_pairs(usual, [option for option in options if is_own_long_option(option)]))
            yield Scenario(f"{command}/pairs", list(dict.fromkeys(map(str, lines))), files, resets_files=True)


def prepare_project(baseline: Baseline) -> Tree:
    files = keys.BASE | keys.make_fleet(keys.UNCHANGED_KEY, keys.UNCHANGED_KEY.example, "nixos", "profiles/shop")
    files |= read_inputs(REPOSITORY / "Tests/Compatibility/units", "work/units")
    files["work/stored.tar.xz"] = Entry(stat.S_IFREG | 0o644, STORED_FILES.read_bytes())
    files |= {f"bin/{name}": keys.make_file(STAND_IN) for name in TABLES["stand-ins"]}
    return baseline.load_record(Scenario("project", [], files, [*TABLES["preparation"], COMMIT_ALL, "rm -f ../calls"])).files


def find_skipped_options(command: str) -> set[str]:
    return {"--help", "--version", *TABLES["removed"].get(command, [])}


def read_options(command: str, completions: str) -> Iterator[Option]:
    matches = [match for word in shlex.split(completions.replace("\\\n", "")) if (match := COMPLETION.fullmatch(word))]
    long_names = {match[0].partition("[")[2]: match[1] for match in matches if match[1].startswith("--")}
    for match in matches:
        name, takes_value, action = match.groups()
        long_name = long_names[match[0].partition("[")[2]]
        value = TABLES["values"].get(f"{command} {long_name}", TABLES["values"].get(long_name))
        choices = re.search(r":\(([a-z0-9 -]+)\)$", action)
        if long_name in find_skipped_options(command):
            continue
        if not takes_value:
            yield Option(name, [None])
        elif choices:
            yield Option(name, list(choices[1].split()))
        elif value:
            yield Option(name, [value])
        else:
            raise ComparisonError(f"options.toml has no value for `{command} {name}`")


def require_all_options(command: str, options: list[Option], baseline: Baseline) -> None:
    """Raises an error if the help of a command has an option that no command line uses."""
    help_text = baseline.read_output(f"{SHOW_HIDDEN} imagegen {command} --help")
    described = set(re.findall(r"(?m)^  (?:-\w,|   ) (--[a-z-]+)", help_text))
    missing = described - find_skipped_options(command) - {option.name for option in options}
    # A command that only groups others has no completions of its own.
    if missing and options:
        raise ComparisonError(f"no command line has `{command} {min(missing)}`")


def is_own_long_option(option: Option) -> bool:
    return option.name.startswith("--") and option.name not in COMMON_OPTIONS


def vary_operands(usual: CommandLine) -> Iterator[CommandLine]:
    """Returns the usual line, and lines in which an operand is missing, unknown, invalid or surplus."""
    yield usual
    yield CommandLine(usual.command, [], {}, [])
    yield dataclasses.replace(usual, passed_on=[])
    yield from make_operand_mistakes(usual)
    for index in range(len(usual.operands)):
        yield dataclasses.replace(usual, operands=usual.operands[:index])
        yield dataclasses.replace(usual, operands=[*usual.operands[:index], INVALID_VALUE, *usual.operands[index + 1:]])


def make_operand_mistakes(usual: CommandLine) -> Iterator[CommandLine]:
    yield dataclasses.replace(usual, operands=[])
    yield dataclasses.replace(usual, operands=[*usual.operands, "surplus", "words"])
    for index in range(len(usual.operands)):
        yield dataclasses.replace(usual, operands=[*usual.operands[:index], "nobody", *usual.operands[index + 1:]])


def vary_options(usual: CommandLine, options: list[Option]) -> Iterator[CommandLine]:
    """Returns lines in which one option is added, invalid or left out."""
    for name in usual.options:
        yield dataclasses.replace(usual, options={other: value for other, value in usual.options.items() if other != name})
    for option in options:
        context = find_context(usual, option.name)
        if not option.name.startswith("--"):
            # The long form shows the effect.
            yield fail_early(context).adding({option.name: option.values[0]})
            continue
        for value in option.values:
            if (option.name, value) not in (("--format", "text"), ("--color", "auto"), ("--color", "never")):
                yield context.adding({option.name: value})
        if option.values != [None] and option.name not in ("--out", "--identity"):
            yield context.adding({option.name: INVALID_VALUE})
            if is_own_long_option(option):
                yield context.adding({option.name: "0"})


def find_context(usual: CommandLine, name: str) -> CommandLine:
    arguments = TABLES["contexts"].get(f"{usual.command} {'--follow' if name == '-f' else name}")
    return usual if arguments is None else CommandLine.parse(usual.command, arguments)


def fail_early(line: CommandLine) -> CommandLine:
    """Adds a mistake that ends most commands before they do any work: their directories do not exist."""
    return line.adding(dict.fromkeys(["--profiles", *(name for name in ("--to", "--from") if name in line.options)], "missing"))


def make_pairs(usual: CommandLine, options: list[Option]) -> Iterator[CommandLine]:
    """Returns lines with two mistakes, or with two options that may contradict each other."""
    valid = [{option.name: option.values[0]} for option in options if option.name not in usual.options]
    invalid: list[dict[str, str | None]] = [{option.name: INVALID_VALUE} for option in options if option.values != [None]]
    failing = fail_early(usual)
    for line in (usual, *make_operand_mistakes(usual)):
        yield fail_early(line)
        for change in (*valid, *invalid):
            yield fail_early(line).adding(change)
    for first, second in itertools.chain(itertools.combinations(valid, 2), itertools.combinations(invalid, 2)):
        yield failing.adding(first | second)
    # A flag selects what a command does, and so which values it checks.
    for flag, mistake in itertools.product([change for change in valid if None in change.values()], invalid):
        yield failing.adding(flag | mistake)
