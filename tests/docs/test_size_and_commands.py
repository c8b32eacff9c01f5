"""The manual stays short, each guide has a test, and the commands in it exist."""

from __future__ import annotations

import argparse
import re
from pathlib import Path

import pytest

from calamari_client.commands.parsers import ALIASES
from calamari_client.commands.spellings import respelled
from calamari_client.main import make_parser
from tests.guides.page import Page

ROOT = Path(__file__).resolve().parents[2]
GUIDES = sorted(ROOT.glob("docs/guides/*.md"))
FOR_OPERATORS = sorted({*ROOT.glob("docs/*.md"), *GUIDES})
WITH_OWN_PARSERS = ("serve", "demo")


def words_in(*pages: Path) -> int:
    return sum(len(page.read_text().split()) for page in pages)


def test_the_pages_for_operators_and_the_readme_stay_short() -> None:
    assert words_in(*FOR_OPERATORS) <= 45_000
    assert words_in(ROOT / "README.md") <= 800


@pytest.mark.parametrize("guide", GUIDES, ids=lambda path: path.name)
def test_a_guide_has_a_test_and_shows_what_its_commands_print(guide: Path) -> None:
    tests = "".join(file.read_text() for file in ROOT.glob("tests/guides/test_*.py"))
    assert f'"{guide.name}"' in tests
    examples = [
        example for example in Page(guide).examples if example.command.startswith("calamari")
    ]
    assert examples
    assert [example.command for example in examples if not example.output] == []
    assert "\n## How to tell that it worked\n" in guide.read_text()


def command_lines(page: Path) -> list[str]:
    """Return the arguments of `calamari` in each line of a block, and in each code span."""
    text = page.read_text().replace("\\\n", " ")
    in_blocks = re.findall(r"^ *(?:\$ )?calamari ([a-z][^#|<>;&$\n]*)", text, re.MULTILINE)
    return in_blocks + re.findall(r"`calamari ([a-z][^`|<>$\n]*)`", text)


def unknown_word(parser: argparse.ArgumentParser, words: list[str]) -> str | None:
    """Return the first subcommand or option that does not exist. A mention may omit arguments."""
    getattr(parser, "filled", lambda: None)()
    subcommands = {
        name: subparser
        for action in parser._actions
        if isinstance(action, argparse._SubParsersAction)
        for name, subparser in action.choices.items()
    }
    if words and subcommands and not words[0].startswith("-"):
        names = (words[0], *ALIASES.get(words[0], ()))
        subparser = next((subcommands[name] for name in names if name in subcommands), None)
        return unknown_word(subparser, words[1:]) if subparser else words[0]
    own = words[: words.index("--")] if "--" in words else words
    options = [word.partition("=")[0] for word in own if word.startswith("--")]
    return next((name for name in options if name not in parser._option_string_actions), None)


@pytest.mark.thorough
def test_each_command_and_option_of_calamari_exists() -> None:
    parser = make_parser()
    pages = [ROOT / "README.md", *FOR_OPERATORS, *ROOT.glob("docs/reference/rules/*.md")]
    lines = [(page, line) for page in pages for line in command_lines(page)]
    assert len(lines) > 200
    assert unknown_word(parser, ["osd", "outt"]) == "outt"
    wrong = [
        f"{page.relative_to(ROOT)}: {word} in calamari {line}"
        for page, line in lines
        if not line.startswith(WITH_OWN_PARSERS)
        and (word := unknown_word(parser, respelled(line.split())))
    ]
    assert not wrong, "\n".join(wrong)
