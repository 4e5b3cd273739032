"""Makes files with the slips that people make, each from a valid one. A seed decides everything."""
import random
import re
from dataclasses import dataclass

from valid_files import Form

# What people write where something else belongs.
WRONG = ["yes", "no", "true", "none", "auto", "default", "always", "enabled", "unlimited", "0", "1", "-1", "100000", "1.5", "50%",
         "10s", "5 minutes", "10sec 5", "1GB", "512m", "0999", "a b", "data/a", "/srv/a", "~/a", "localhost", "192.0.2.300",
         "192.0.2.1/255.255.255.0", "192.0.2.0/24", "2001:db8::1", "a-name-that-is-far-too-long"]


@dataclass
class Slipped:
    name: str
    text: str
    slip: str
    # The lines that the slip has changed, for a report.
    shown: str


def typo(word: str, chance: random.Random) -> str:
    at = chance.randrange(len(word)) if word else 0
    return chance.choice([word[:at] + word[at + 1:], word[:at] + word[at:at + 2][::-1] + word[at + 2:], word[:at + 1] + word[at:],
                          word.swapcase() if word.isupper() else word.lower(), word.capitalize(), word + "s"])


def slipped_value(slip: str, value: str, chance: random.Random) -> str:
    at = chance.choice([0, len(value), len(value), *(found.end() for found in re.finditer("[/= ]", value))])
    return chance.choice({
        "wrong value": [typo(value, chance), typo(value, chance), chance.choice(WRONG), chance.choice(WRONG),
                        value.replace(" ", ",") if " " in value else f"{value} {chance.choice(WRONG)}", value + " # note"],
        "missing value": [""],
        "quotes": [f'"{value}"', f'"{value}"', f"'{value}'", f'"{value}', f'{value}"'],
        "percent": [value[:at] + chance.choice(["%", "%20", "%2F", "%Q", "%F", "%H", "%%"]) + value[at:]],
        "dollar": ["$VALUE", "${VALUE}", "$(cat /etc/a)", value[:at] + chance.choice(["$HOME", "${PORT}"]) + value[at:]],
    }[slip])


VALUE_SLIPS = ["wrong value", "wrong value", "wrong value", "missing value", "quotes", "percent", "dollar"]
SLIPS = [*VALUE_SLIPS, "missing key", "wrong key", "repeated key", "wrong section", "other version", "none"]
# Each of these sections describes one thing, so a second one does not join the first.
SEVERAL = {"[Route]", "[Address]", "[RoutingPolicyRule]", "[Neighbor]", "[DHCPServerStaticLease]", "[IPv6Prefix]"}


def put(lines: list[str], paragraph: str) -> None:
    head, *settings = paragraph.split("|")
    if head in SEVERAL or head not in lines:
        lines.append(head)
        at = len(lines)
    else:
        at = next((n for n in range(lines.index(head) + 1, len(lines)) if lines[n].startswith("[")), len(lines))
    lines[at:at] = settings


def with_sections(forms: list[Form], number: int, chance: random.Random) -> Slipped:
    form, slip = chance.choice(forms), chance.choice(SLIPS)
    lines = form.least.split("|")
    for paragraph in dict.fromkeys(chance.choices(form.more, k=chance.randint(1, 6))):
        put(lines, paragraph)
    valid = list(lines)
    headers = [n for n, line in enumerate(lines) if line.startswith("[")]
    at = chance.choice([n for n in range(len(lines)) if n not in headers])
    key, value = lines[at].split("=", 1)
    if slip in VALUE_SLIPS:
        lines[at] = f"{key}={slipped_value(slip, value, chance)}"
    elif slip == "missing key":
        lines[at:at + 1] = chance.choice([[], [], [], [value], [f"{key} {value}"]])
    elif slip == "wrong key":
        lines[at] = f"{typo(key, chance)}={value}"
    elif slip == "repeated key":
        others = [line for text in form.more for line in text.split("|") if line.startswith(key + "=")]
        lines.insert(at + 1, chance.choice([lines[at], *others]))
    elif slip == "wrong section":
        header = chance.choice(headers)
        if chance.random() < 0.5:
            lines.insert(header + 1, lines.pop(at))
        else:
            lines[header:header + 1] = chance.choice([[], [f"[{typo(lines[header][1:-1], chance)}]"], [lines[header][:-1]]])
    elif slip == "other version" and form.versioned:
        put(lines, chance.choice(form.versioned))
    return finished(number, form.suffix, valid, lines, slip)


def with_columns(pools: tuple[list[str], list[str]], number: int, chance: random.Random) -> Slipped:
    slip = chance.choice(SLIPS)
    lines = [line.replace("@", str(1000 + number)) for line in chance.sample(pools[0], 2)]
    valid = list(lines)
    columns = re.findall(r'"[^"]*"|\S+', lines[0])
    at = chance.randrange(len(columns))
    if slip in VALUE_SLIPS:
        columns[at] = slipped_value(slip, columns[at], chance)
    elif slip == "missing key":
        del columns[at:]
    elif slip == "wrong key":
        columns[0] = chance.choice([columns[0].swapcase(), columns[0] * 2, chance.choice("dfLugmz"), "dir", "user"])
    elif slip == "repeated key":
        lines.append(" ".join(columns[:chance.randint(2, len(columns))]))
    elif slip == "wrong section":
        columns.insert(at, chance.choice(["-", columns.pop(chance.randrange(len(columns)))]))
    elif slip == "other version":
        lines.append(chance.choice(pools[1]))
    lines[0] = " ".join(columns)
    return finished(number, "conf", valid, lines, slip)


def finished(number: int, suffix: str, valid: list[str], lines: list[str], slip: str) -> Slipped:
    name = f"s{number}x"
    changed = [f"-{line}" for line in valid if line not in lines] + [f"+{line}" for line in lines if line not in valid]
    return Slipped(f"{name}.{suffix}", "".join(line + "\n" for line in lines).replace("§", name), slip, " ".join(changed))
