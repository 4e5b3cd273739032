"""What a build's programs offer, by their own account, as lines: a program that offers more has more of them."""

import json
import re
import shlex

from places import HERE

# Words of zsh's _arguments: '(--jobs -j)--jobs=[help]:N:action' is an option, '*:NODE:action' an operand.
OPTION = re.compile(r"(\*?)(?:\([^)]*\))?(--?[a-z][a-z-]*)([=+]?)\[(?:\\.|[^\]\\])*\](.*)", re.DOTALL)
OPERAND = re.compile(r"([*:]?):[^:]+:(.*)", re.DOTALL)
# A branch of the completions: that of a verb, of a subcommand, or with `*` of a noun without one.
BRANCH = re.compile(r"^(    |        )([a-z*-]+)\)\n(?: *words=[^\n]*\n)?(?: *_arguments \\\n(.*?) && ret=0$)?", re.DOTALL | re.MULTILINE)


def surface(places):
    """Sorted lines about verbs, options, operands and rules."""
    with places.directory() as directory:
        def run(line):
            return places.programs.run(line, directory)[1]

        return sorted({*tool(run), *installer(run), *rules(run)})


def tool(run):
    """Verbs of imagegen, from the completions for zsh; only the help has defaults."""
    script = run("imagegen completions zsh")
    for verb, words in branches(script):
        yield f"imagegen {verb}"
        for word in shlex.split(words.replace("\\\n", "")):
            if option := OPTION.fullmatch(word):
                yield from option_lines(verb, *option.groups())
            elif operand := OPERAND.fullmatch(word):
                yield from operand_lines(verb, *operand.groups())
        for name, value in default_values(run(f"imagegen {verb} --help")):
            yield f"imagegen {verb} {name}: {value} by default"


def branches(script):
    """Each verb, with its noun if it has one, and the words of its _arguments."""
    noun = None
    for indentation, name, words in BRANCH.findall(script):
        if len(indentation) == 4:
            noun = name
        if words:
            yield noun if name in (noun, "*") else f"{noun} {name}", words


def option_lines(verb, repeats, name, takes, action):
    yield f"imagegen {verb} {name}: takes {'a value' if takes else 'no value'}"
    if repeats:
        yield f"imagegen {verb} {name}: may be repeated"
    for word in choices(action):
        yield f"imagegen {verb} {name} {word}"


def operand_lines(verb, arity, action):
    yield f"imagegen {verb}: takes an operand"
    if arity:
        yield f"imagegen {verb}: needs no operand"
    if arity == "*":
        yield f"imagegen {verb}: takes several operands"
    for word in choices(action):
        yield f"imagegen {verb} {word}"


def choices(action):
    """The words that a value may be, where there is a list."""
    words = re.search(r"\(([^()]+)\)$", action)
    return words[1].split() if words else []


def default_values(text):
    """Options of a help text with their defaults."""
    for row in re.split(r"^ {2,8}(?:-\w, )?(?=--)", text, flags=re.MULTILINE)[1:]:
        if default := re.search(r"default:\s+([^\s;,)]+)", row):
            yield row.split()[0], default[1]


def installer(run):
    """Verbs and options of imagegen-install, from its help; only the manual has all of its rules."""
    text = run("imagegen-install --help")
    for verb, operand in re.findall(r"^ +([a-z][a-z-]*)(?: ([A-Z]+))?(?: {2,}|$)", text, re.MULTILINE):
        yield f"imagegen-install {verb}: takes an operand" if operand else f"imagegen-install {verb}"
    for name, value in re.findall(r"(--[a-z-]+)(?: ([A-Z]{3,})\b)?", text):
        yield f"imagegen-install {name}: takes {'a value' if value else 'no value'}"
    for rule in re.findall(r"\bND\d{3}\b", text):
        yield f"imagegen-install --skip {rule}"
    for page in (HERE.parents[1] / "docs").rglob("*.md"):
        for rule in re.findall(r"^\| (ND\d{3}) \|", page.read_text(), re.MULTILINE):
            yield f"rule {rule}"


def rules(run):
    """Codes and names that `explain` knows, and severities of codes."""
    for rule in json.loads(run("imagegen explain --list --format json"))["rules"]:
        yield from (f"rule {rule['code']}", f"rule {rule['name']}", f"rule {rule['code']}: {rule['severity']}")
