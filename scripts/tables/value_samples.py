#!/usr/bin/env python3
"""Finds out which values the keys of a program take, by giving it samples. SampledGrammar.swift reads the result."""
import re
import textwrap
from abc import ABC, abstractmethod

Key = tuple[str, str, str]  # format, section, name

# By case of SampledGrammar.Shape. A key takes a shape if it takes one of its samples.
SHAPES = {
    "word": ["nonsense"],
    "boolean": ["yes", "no"],
    "negative": ["-1", "-7"],
    "ipv4": ["192.0.2.1", "239.1.1.1", "169.254.1.1", "0.0.0.0"],
    "ipv6": ["2001:db8::1", "fe80::1", "ff02::1", "::1", "::"],
    "ipv4Prefix": ["192.0.2.0/24", "192.0.2.1/32"],
    "ipv6Prefix": ["2001:db8::/64", "64:ff9b::/96"],
    "brokenAddress": ["300.1.1.1", "192.0.2", "2001:db8:::1", "300.1.1.1/24"],
    "brokenPrefix": ["192.0.2.1/33", "2001:db8::/129"],
    "mac": ["02:00:00:00:00:01", "01:00:5e:00:00:01"],
    "brokenMAC": ["02:00:00:00:01"],
    "time": ["5s", "5min", "5ms", "1h"],
    "size": ["1K", "5K", "5M"],
    "quantity": ["12apples"],
    "empty": [""],
    "longWord": ["sixteen-letters1"],
    "variable": ["$NAME", "${NAME}"],
    "percent": ["50%"],
    "fraction": ["1.5", "2000.5"],
    "path": ["/srv/a", "/dev/null"],
}
NUMBERS = sorted({*range(11), 16, 32, 33, 64, 65, 67, 68, 100, 128, 129, 1000, 1279, 1280, 1500, 4094, 9000, 10**11}
                 | {2**bits + more for bits in (8, 12, 16, 24, 31, 32) for more in (-1, 0)})
# Values of several words that are no lists.
PHRASES = ["12 s", "12 K", "192.0.2.1 10"]
# What is made of one or two values that a key takes.
FORMS = {"spaces": "{0} {1}", "commas": "{0},{1}", "comment": "{0} # note", "quoted": '"{0}"', "unclosed": '"{0}',
         "specifier": "{0}%Q"}
# Numbers and hardware addresses, which the linter does not take for words.
HEX = re.compile("(0x)?[0-9a-f-]+", re.IGNORECASE)
BOOLEANS = {"yes", "y", "true", "t", "on", "no", "n", "false", "f", "off"}
# What the programs say of lines that they take.
REMARK = re.compile("deprecated|without prefix length|has been removed|is renamed|too large, assuming", re.IGNORECASE)


class Reader(ABC):
    """A program that reads settings."""

    keys: list[Key]
    # Names of keys whose words are not tried, such as those that name things of the host.
    open: set[str]

    @abstractmethod
    def taken(self, values: dict[Key, list[str]], apart: bool) -> dict[Key, list[str]]:
        """The values that each key takes. With `apart`, no value may be in the way of another."""

    @abstractmethod
    def strings(self) -> set[str]:
        """The texts in the program's files."""

    @abstractmethod
    def more(self, good: dict[Key, str]) -> dict[Key, list[str]]:
        """What else is known of keys, given a value that each takes: further shapes and `=WORD`s."""


def paragraphs(manual: str) -> list[tuple[str, list[str], str]]:
    """Of each item of a manual: its chapter, its keys and its text."""
    return [
        (chapter.split("\n", 1)[0], re.findall(r"(\w+)=", item[1]), item[2])
        for chapter in manual.split("\n.SH ")
        for item in re.finditer(r"^\.PP\n((?:\w+=\S*[ \n]*)+)\n\.RS 4\n(.*?)(?=^\.PP\n\w+=\S*(?: \w+=\S*)*\n\.RS|\Z)",
                                chapter, re.MULTILINE | re.DOTALL)
    ]


def words(text: str) -> set[str]:
    found = set(re.findall(r"[A-Za-z0-9](?:[\w.+-]*[A-Za-z0-9])?", text))
    return {word for word in found | {word.lower() for word in found} if not word.isdigit()}


def is_word(value: str) -> bool:
    """Whether the linter looks a value up among a key's words; it has a shape otherwise."""
    # A complaint about that word would pass for a remark.
    return bool(re.fullmatch(r"[A-Za-z][\w+-]*|\d+(\.\d+)?[A-Za-z]+", value)) and not REMARK.search(value)


def grammars(reader: Reader, near: dict[str, set[str]], is_searched: bool) -> dict[Key, str]:
    """`is_searched` also tries all words of the programs on enumerations, and adds what they take to `near`."""
    samples = [value for values in SHAPES.values() for value in values] + [str(number) for number in NUMBERS] + PHRASES
    taken = reader.taken(dict.fromkeys(reader.keys, samples), apart=True)
    closed = [key for key in reader.keys if "nonsense" not in taken[key]]

    def is_boolean(key: Key) -> bool:
        # Restart= takes no, and does not take yes.
        return set(SHAPES["boolean"]) <= set(taken[key])

    def candidates(key: Key, more: set[str]) -> list[str]:
        has_units = any(value in taken[key] for value in SHAPES["time"] + SHAPES["size"] + SHAPES["mac"])
        return sorted(
            word for word in near[key[2]] | more | BOOLEANS if is_word(word) and not HEX.fullmatch(word)
            and not (has_units and word[0].isdigit()) and not (is_boolean(key) and word.lower() in BOOLEANS))

    # Keys share words, which a manual may have beside one of them only.
    first = reader.taken({key: candidates(key, {"infinity"}) for key in closed}, apart=False)
    if is_searched:
        texts = {text for text in reader.strings() if re.fullmatch("[a-z][a-z0-9-]{1,31}", text)}
        for key in closed:
            if set(first[key]) - {"infinity"} and key[2] not in reader.open:
                first[key] = reader.taken({key: candidates(key, texts)}, apart=False)[key]
                near[key[2]] |= set(first[key])
    shared = {word for key, own in first.items() for word in own if key[2] not in reader.open}
    own = reader.taken({key: candidates(key, shared) for key in closed}, apart=False)
    good = {key: next((value for value in own.get(key, []) + taken[key] if value), "") for key in reader.keys}

    def lists(key: Key, form: str) -> set[str]:
        # Some lists refuse a word that they already have.
        return {form.format(good[key], other) for other in [good[key], *own.get(key, [])[1:2]]}

    joined = reader.taken(
        {key: sorted(value for form in FORMS.values() for value in lists(key, form)) for key in reader.keys}, apart=True)
    more = reader.more(good)
    result = {}
    for key in reader.keys:
        shapes = [shape for shape, values in SHAPES.items()
                  if (is_boolean(key) if shape == "boolean" else set(values) & set(taken[key]))]
        # Without a value that it takes, nothing shows what a key makes of one.
        shapes += [shape for shape, form in FORMS.items()
                   if lists(key, form) & set(joined[key]) or not good[key] and shape in ("quoted", "unclosed", "specifier")]
        shapes += ["phrase"] if set(PHRASES) & set(taken[key]) and "spaces" not in shapes else []
        listed = own.get(key, [])
        if key[2] in reader.open and "word" not in shapes:
            shapes, listed = ["word", "longWord", *shapes], [word for word in listed if word[0].isdigit()]
        found = shapes + bounds(taken[key]) + ["=" + word for word in listed]
        result[key] = " ".join(dict.fromkeys(found + more.get(key, []))) or "-"
    return result


def bounds(taken: list[str]) -> list[str]:
    """The numbers between the nearest samples that a key drops."""
    places = [index for index, number in enumerate(NUMBERS) if str(number) in taken]
    if not places:
        return []
    last = str(NUMBERS[places[-1] + 1] - 1) if places[-1] + 1 < len(NUMBERS) else ""
    return [f"{NUMBERS[places[0] - 1] + 1 if places[0] else 0}..{last}"]


def table(name: str, comment: str, lines: list[str]) -> str:
    parts = [part for line in lines for part in textwrap.wrap(
        line, 104, subsequent_indent="  ", break_long_words=False, break_on_hyphens=False)]
    return (textwrap.fill(comment, 110, initial_indent="  /// ", subsequent_indent="  /// ")
            + f'\n  static let {name} = """\n' + "".join(f"    {part}\n" for part in parts) + '    """\n')


def grammar_table(numbers: dict[str, int]) -> str:
    return table("grammars", "A number, then the shapes, `LOWEST..HIGHEST` and each `=WORD` that a value may be.",
                 [f"{number} {grammar}" for grammar, number in numbers.items()])
