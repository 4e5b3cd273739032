"""Finds the commands of imagegen and imagegen-install in a page, and holds them against `--help`."""

import functools
import re
import shlex
import subprocess

from pages import SPAN, Page
from reader import programs

PROGRAM = re.compile(r"(?:\./|\S*(?:bin|release|debug)/|\S*/(?=imagegen-))?(imagegen|imagegen-install)")
# The options that no help lists, but that the changelog may name: those that became commands, and the hidden ones of `deploy`.
UNLISTED_OPTIONS = {
    "imagegen deploy": {"--install", "--recover-secret", "--remove", "--restart", "--restore-secret", "--rollback", "--start-anew",
                        "--upgrade", "--overwrite-kept", "--rebuild", "--set-aside", "--signatures"},
    "imagegen publish": {"--arm", "--collect", "--disarm", "--installed", "--list", "--reports", "--retire", "--rollback"},
}


def in_shell(text: str) -> list[list[str]]:
    """The words of each command, from the program's name on. A prompt, sudo, ssh and the like may come first."""
    found = []
    for line in text.replace("\\\n", " ").splitlines():
        lexer = shlex.shlex(re.sub(r"(^|\s)#.*", "", line), posix=True, punctuation_chars="|;&()<>`")
        lexer.whitespace_split, lexer.commenters = True, ""
        try:
            words = list(lexer)
        except ValueError:  # A quotation goes on in the next line.
            words = re.findall(r"[|;&()<>`]|[^\s|;&()<>`]+", line)
        command = None
        for before, word in zip(["", *words], words, strict=False):
            program = PROGRAM.fullmatch(word)
            if not word.strip("|;&()<>`") or word == "--":
                command = None
            elif program and command is None and not re.match(r"--\w", before):
                command = [program[1]]
                found.append(command)
            elif command is not None:
                command.append(word.strip("[]"))
            if " " in word and re.match(r"(sudo )?imagegen|.*\$\(imagegen", word):
                found += in_shell(word)
    return found


def in_page(page: Page) -> list[list[str]]:
    texts = [span for span in page.spans if re.match(r"(sudo )?imagegen", span)]
    for block in page.blocks:
        if block.language in ("sh", "bash"):
            texts.append(block.text)
            continue
        texts += [step.command for step in block.steps]
        # Comments and messages quote commands, and a workflow runs them.
        texts += [found[2] for found in SPAN.finditer(block.text) if found[2].startswith("imagegen")]
        if block.language == "yaml":
            texts += re.findall(r"^[ -]*(?:run: )?(imagegen .*)", block.text, re.MULTILINE)
    return [words for text in texts for words in in_shell(text) if len(words) > 1]


@functools.cache
def help_of(*words: str) -> str:
    """Empty if the program refuses the words."""
    result = subprocess.run([programs() / words[0], *words[1:], "--help"], stdin=subprocess.DEVNULL,
                            capture_output=True, text=True, timeout=60, check=False)
    return "" if result.returncode else result.stdout + result.stderr


def verbs(text: str) -> set[str]:
    """Those that a help lists, under whichever heading."""
    return set(re.findall(r"^  ([a-z][a-z-]*)(?:  |$)", text, re.MULTILINE))


def option_rows(text: str) -> list[tuple[str, str, str]]:
    """The short name, the long name and the start of the value of each option that a help describes."""
    return re.findall(r"^  (?:(-\w), |    )(--[\w-]+)( \S)?", text, re.MULTILINE)


def options(text: str) -> dict[str, bool]:
    """Those that a help describes or names as common options, and whether each takes a value."""
    line = re.search(r"^Common options:\n  (--.*)", text, re.MULTILINE)
    common = ["--help", "--version", *(line[1].split(", ") if line else [])]
    rows = option_rows(text) + [row for row in option_rows(help_of("imagegen", "help", "options")) if row[1] in common]
    return {name: bool(value) for short, long, value in rows for name in (short, long) if name}


def is_placeholder(word: str) -> bool:
    return word == word.upper()


def fault(words: list[str], may_be_hidden: bool = False) -> str | None:
    """What `--help` does not have of a command."""
    if words[0] == "imagegen-install":
        return _fault_of_installer(words)
    if words[1] == "help":
        topics = [word for word in words[2:] if not is_placeholder(word)]
        return None if not topics or help_of("imagegen", "help", *topics) else "no such help topic"
    path = ["imagegen"]
    text = all_commands = help_of("imagegen", "help", "all")
    expects_verb = True
    rest = iter(words[1:])
    for word in rest:
        if re.match(r"--\w|-[a-zA-Z]", word):
            name = word.partition("=")[0] if word.startswith("--") else word[:2]
            if name not in options(text) and not (may_be_hidden and name in UNLISTED_OPTIONS.get(" ".join(path), ())):
                return f"no option {name}"
            if name == word and options(text).get(name):
                next(rest, None)
        elif expects_verb:
            name = " ".join(path)
            if word in verbs(text):
                path.append(word)
            elif "any other command of imagegen" in text and word in verbs(all_commands):
                path = ["imagegen", word]
            elif f"\n  {name} [OPTION]" in text:
                # It also runs without a verb, as `secrets FLEET` does.
                expects_verb = False
                continue
            else:
                # `imagegen COMMAND --help` is about all of them.
                return None if is_placeholder(word) else f"`{name}` has no command {word}"
            text = help_of(*path)
            if not text:
                return "it has no help"
            expects_verb = f"\n  {' '.join(path)} COMMAND " in text
    return None


def _fault_of_installer(words: list[str]) -> str | None:
    text = help_of(words[0])
    verb = [] if words[1].startswith("-") or is_placeholder(words[1]) else [words[1]]
    for name in verb + [word.partition("=")[0] for word in words if word.startswith("--")]:
        if not re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", text):
            return f"its help does not have {name}"
    return None
