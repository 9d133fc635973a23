"""Reads the commands for servers from a page of the manual."""

import re
from dataclasses import dataclass
from pathlib import Path

from machine import check

CHECKOUT = Path(__file__).resolve().parents[2]
# `# ` is root on France's machine, `de# ` on Germany's, and `de-admin$ ` a person of Germany.
PROMPT = re.compile(r"(?:(?P<machine>[a-z]{2})?#|(?P<member>[a-z]{2})-(?P<role>[a-z]+)\$) (?P<text>.*)")


@dataclass
class Command:
    member: str
    role: str | None
    text: str


def commands(page, heading, text=None):
    """The commands under a heading, up to the next heading of any level."""
    # The blocks of a numbered step are indented by three spaces.
    lines = (line.removeprefix("   ") for line in (text or (CHECKOUT / page).read_text()).splitlines())
    found, is_inside, is_block = [], False, False
    for line in lines:
        if line.startswith("```"):
            is_block = not is_block
        elif not is_block and line.startswith("#"):
            is_inside = line.lstrip("#").strip() == heading
        elif is_block and (prompt := PROMPT.fullmatch(line)):
            typed = prompt["text"]
            while typed.endswith("\\"):
                typed += "\n" + next(lines)
            while "<<'END'" in typed and not typed.endswith("\nEND"):
                typed += "\n" + next(lines)
            if is_inside:
                found.append(Command(prompt["machine"] or prompt["member"] or "fr", prompt["role"], typed))
    check(found, f'{page} has no commands under "{heading}"')
    return found
