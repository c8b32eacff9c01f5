"""Reads and writes the commands of a page: the lines that begin with `$ ` in a `console` block."""

from __future__ import annotations

import re
import textwrap
from dataclasses import dataclass
from pathlib import Path

OMISSION = "…"
_BLOCK = re.compile(r"^( *)```console\n(.*?)^ *```$", re.DOTALL | re.MULTILINE)
_COMMAND = re.compile(r"^\$ ((?:.*\\\n)*.*)\n", re.MULTILINE)


@dataclass
class Example:
    section: str
    """The last heading of the second level before it."""
    command: str
    output: str


class Page:
    def __init__(self, path: Path) -> None:
        self.path = path
        self._text = path.read_text()
        self._blocks = [self._examples_of(block) for block in _BLOCK.finditer(self._text)]
        self.examples = [example for block in self._blocks for example in block]

    def _examples_of(self, block: re.Match[str]) -> list[Example]:
        headings = re.findall(r"^## (.*)", self._text[: block.start()], re.MULTILINE)
        section = headings[-1] if headings else ""
        _, *parts = _COMMAND.split(textwrap.dedent(block[2]))
        pairs = zip(parts[::2], parts[1::2], strict=True)
        return [Example(section, command, output.rstrip("\n")) for command, output in pairs]

    def save(self) -> None:
        """Write the page with the present commands and outputs of its examples."""
        blocks = iter(self._blocks)

        def written(block: re.Match[str]) -> str:
            examples = (f"$ {example.command}\n{example.output}" for example in next(blocks))
            lines = "\n".join(example.rstrip("\n") for example in examples)
            return textwrap.indent(f"```console\n{lines}\n```", block[1])

        self.path.write_text(_BLOCK.sub(written, self._text))


def shortened(output: str, keep: str) -> str:
    """Return the lines that a match of `keep` touches, with an ellipsis for each gap."""
    kept = set()
    for match in re.finditer(keep, output, re.MULTILINE):
        first = output.count("\n", 0, match.start())
        kept |= set(range(first, first + match[0].rstrip("\n").count("\n") + 1))
    lines: list[str] = []
    for number, line in enumerate(output.splitlines()):
        if number in kept:
            lines.append(line)
        elif line and lines[-1:] != [OMISSION]:
            lines.append(OMISSION)
    return "\n".join(lines)
