"""Parser, and the options that all commands have."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterable, Sequence
from typing import Any, NoReturn

from .overview import overview
from .spellings import respelled

ALIASES = {
    **dict.fromkeys(("ls", "list"), ("list", "ls")),
    **dict.fromkeys(("rm", "delete", "remove"), ("remove", "delete")),
    **{"set": ("update",), "get": ("show",)},
}
"""What a word stands for where no command has that name."""


class Parser(argparse.ArgumentParser):
    """It gets its arguments only when it is used: of 400 commands, a run needs one."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**{"conflict_handler": "resolve", **options})
        self.fill: Callable[[Parser], None] | None = None
        self.commands: dict[str, Parser] = {}
        self.offers: dict[str, Sequence[str] | str] = {}
        """For completion, by `dest`: the values of an argument, or the resource that it names."""
        self.passes_on = False
        """What it does not know becomes the `words` of another program."""
        self.is_top = False
        self._group: Any = None

    def add_command(self, word: str, text: str) -> Parser:
        if self._group is None:
            self._group = self.add_subparsers(title="commands", metavar="command", prog=self.prog)
            self._group.required = self.get_default("shared") is None
            self.usage = "%(prog)s " + ("command ..." if self._group.required else "[command] ...")
        escaped = text.replace("%", "%%")
        self.commands[word] = self._group.add_parser(word, help=escaped, description=text)
        return self.commands[word]

    def filled(self) -> Parser:
        fill, self.fill = self.fill, None
        if fill:
            fill(self)
        return self

    def find(self, word: str) -> str | None:
        """The command that a word or its alias stands for."""
        return next((it for it in (word, *ALIASES.get(word, ())) if it in self.commands), None)

    def parse_known_args(self, args: Any = None, namespace: Any = None) -> Any:
        options, unknown = super(Parser, self.filled()).parse_known_args(args, namespace)
        if self.passes_on:
            options.words = unknown
        elif unknown:
            # Only an option's name is repeated, because its value may be a secret
            word = unknown[0].partition("=")[0]
            if not word.startswith("-"):
                self.error("there are too many arguments")
            if word == "--force" and "--accept-risk" in self._option_string_actions:
                self.error("there is no option --force. A refusal names the --accept-risk to add")
            self.error(f"there is no option {word}{suggestion(word, self._option_string_actions)}")
        return options, []

    def _get_values(self, action: argparse.Action, arg_strings: list[str]) -> Any:
        if action.nargs == argparse.PARSER and self.commands:
            word, *rest = respelled(arg_strings) if self.is_top else arg_strings
            if word == "help" and not rest:
                self.print_help()
                self.exit()
            if word == "help":
                return self._get_values(action, [*rest, "--help"])
            if not (found := self.find(word)):
                self.error(f"there is no command {word!r}{suggestion(word, self.commands)}")
            arg_strings = [found, *rest]
        return super()._get_values(action, arg_strings)

    def format_help(self) -> str:
        if not self.is_top:
            return super().format_help()
        texts = {word: parser.description or "" for word, parser in self.commands.items()}
        return overview(self.prog, self.description or "", texts, self.epilog or "")

    def error(self, message: str) -> NoReturn:
        if self.commands and message.endswith("required: command"):
            self.exit(2, self.format_help())
        self.print_usage(sys.stderr)
        self.exit(2, f"{self.prog}: error: {message}\n")


def suggestion(word: str, known: Iterable[str]) -> str:
    from difflib import get_close_matches

    close = get_close_matches(word, [*known], cutoff=0.75)
    return f". Did you mean {' or '.join(close)}?" if close else ". See --help"


def add_common_options(parser: Parser) -> Any:
    """Groups have them too, so that they can stand in any position. Returns their section."""
    common = parser.add_argument_group("common options", argument_default=argparse.SUPPRESS)
    text = "The cluster's name, its fsid, or the start of its fsid"
    common.add_argument("--cluster", help=text)
    parser.offers["cluster"] = "cluster"
    text = "Print one JSON document, and send progress to stderr"
    common.add_argument("--json", dest="format", action="store_const", const="json", help=text)
    if not parser.passes_on:
        text = "One of text, yaml, csv, and json as with --json"
        common.add_argument(
            "--format",
            "-o",
            "-f",
            choices=("text", "json", "yaml", "csv"),
            metavar="FORMAT",
            help=text,
        )
    return common
