"""Command: a command that is one call to a resource of cthulhu."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..connection import Reply
from ..errors import ClientError
from .arguments import Argument
from .calls import Calls, Options
from .output import Columns, print_object, print_rows, printable
from .parsers import AddCommand, Group, command_adder, commands_below

TIMEOUT = 140.0
"""Seconds: `du` may read all of an image."""


@dataclass(frozen=True)
class Command:
    """The argument with the field `id` names the object; the others are the query or the body."""

    words: str
    help: str
    resource: str
    call: str
    """`list`, `get`, `get <detail>`, `create`, `update`, `delete`, or the name of a command."""
    arguments: tuple[Argument, ...] = ()
    columns: Columns | None = None
    fixed: dict[str, Any] | None = None
    """Fields that no argument has set."""
    why_stale: Callable[[Calls], list[str]] | None = None
    """Asks for the causes of a stale reply."""

    @property
    def reads(self) -> bool:
        return self.call.split()[0] in ("list", "get")

    def add_to(self, add: AddCommand, subject: str) -> None:
        parser = add(self.words.split()[-1], self.run, self.help, not self.reads)
        parser.set_defaults(command=f"{subject} {self.words}")
        for each in self.arguments:
            more = {"type": each.parse, **each.more} if each.parse else each.more
            if each.word.startswith("--"):
                shown = {"metavar": each.word[2:].upper()} if each.parse else {}
                parser.add_argument(each.word, dest=each.field, help=each.help, **shown | more)
            else:
                parser.add_argument(each.field, metavar=each.word, help=each.help, **more)
        if self.reads:
            parser.add_argument("--json", action="store_true", help="print the API's reply")

    def run(self, options: argparse.Namespace, calls: Calls) -> Any:
        fields = self._fields(options)
        try:
            reply = self._send(calls, fields.pop("id", ""), fields)
            if reply.status == 202:
                calls.follow(reply.data["request_id"], lambda line: calls.say(printable(line)))
        except ClientError as error:
            error.detail = printable(self._refusal(error))
            raise
        if self.reads:
            return self._print(calls, reply)
        if reply.data is None:
            print("Nothing to change" if reply.status == 304 else "Removed")
        elif reply.status != 202:
            print_object(reply.data)
        return None

    def _fields(self, options: argparse.Namespace) -> dict[str, Any]:
        fields = dict(self.fixed or {})
        for each in self.arguments:
            value = getattr(options, each.field)
            if isinstance(value, dict):
                fields |= value
            elif isinstance(value, list) and isinstance(value[0], tuple):
                fields[each.field] = dict(value)
            elif value is not None:
                fields[each.field] = value
        return fields

    def _send(self, calls: Calls, identifier: str, fields: dict[str, Any]) -> Reply:
        resource = self.resource
        options = Options(fsid=calls.cluster(), timeout=TIMEOUT)
        verb, *detail = self.call.split()
        if verb == "list":
            if fields.pop("reverse", False):
                fields["sort"] = ",".join(f"-{it}" for it in fields["sort"].split(","))
            options["query"] = {name: str(value) for name, value in fields.items()}
            return _whole_list(calls, resource, options)
        if verb == "get":
            return calls.get(resource, identifier, detail="".join(detail) or None, **options)
        if verb == "create":
            return calls.create(resource, fields, **options)
        if verb == "update":
            return calls.update(resource, identifier, fields, **options)
        if verb == "delete":
            return calls.delete(resource, identifier, **options)
        return calls.apply(resource, identifier, self.call, fields, **options)

    def _refusal(self, problem: ClientError) -> str:
        """With the argument that the API's field stands for."""
        about = next((each for each in self.arguments if each.field == problem.field), None)
        if about is None:
            return problem.detail
        if about.parse is None:
            return f"{problem.detail}. To do it anyway, add {about.word}"
        return f"{about.word}: {problem.detail.removeprefix(f'{about.field}: ')}"

    def _print(self, calls: Calls, reply: Reply) -> Any:
        causes = self.why_stale(calls) if reply.stale and self.why_stale else []
        calls.warn_if_stale(reply, [printable(cause) for cause in causes])
        known, total = reply.details or (0, 0)
        if known < total:
            calls.warn(f"{known} of {total} rows have details so far; --fresh reads all of them")
        value = reply.data
        if self.columns is None:
            print_object(value | {"etag": reply.etag} if reply.etag_fields else value)
        else:  # a tree is printed as its nodes
            print_rows([node for row in value for node in row.get("nodes", [row])], self.columns)
        return value


def _whole_list(calls: Calls, resource: str, options: Options) -> Reply:
    """With --fresh, one call may not be long enough."""
    while True:
        try:
            return calls.list(resource, **options)
        except ClientError as error:
            if error.code != "still_reading":
                raise
            calls.warn(error.detail)


def on(resource: str, group: str = "") -> Callable[..., Command]:
    """Makes the commands of one resource; with `group`, they begin with that word."""

    def command(word: str, text: str, call: str, *arguments: Argument, **more: Any) -> Command:
        return Command(f"{group} {word}".strip(), text, resource, call, arguments, **more)

    return command


def add_subject(
    group: Group,
    command: AddCommand,
    subject: str,
    text: str,
    commands: Iterable[Command],
    groups: Mapping[str, str],
) -> dict[str, AddCommand]:
    """Add `<subject> …`. Returns what adds more, by the word of its group."""
    parser = group.add_parser(subject, help=text, description=text)
    inner = parser.add_subparsers(required=True, metavar="command")
    adders = {"": command_adder(inner, command, subject)}
    for each in commands:
        name = each.words.rpartition(" ")[0]
        if name not in adders:
            adders[name] = commands_below(inner, command, name, groups[name])
        each.add_to(adders[name], subject)
    return adders
