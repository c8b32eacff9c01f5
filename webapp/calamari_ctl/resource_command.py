"""Command: a command that is one call to a resource of cthulhu."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from cthulhu.config import Config
from cthulhu.rpc.client import Options, Reply, RpcError
from cthulhu.wire import AGE, STALE, Problem

from .arguments import Argument
from .common import AddCommand, Calls, command_adder, commands_below
from .errors import CommandError
from .output import Columns, print_json, print_object, print_rows, printable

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

    def run(self, options: argparse.Namespace, config: Config) -> None:
        calls, fields = Calls(options, config), self._fields(options)
        try:
            reply = self._send(calls, fields.pop("id", ""), fields)
        except RpcError as error:
            raise CommandError(printable(self._refusal(error.problem))) from None
        if self.reads:
            self._print(reply, options.json)
        elif reply.status == 202:
            _follow(calls, reply.decode()["request_id"])
        elif reply.body:
            print_object(reply.decode())
        else:
            print("Nothing to change" if reply.status == 304 else "Removed")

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
        client, resource = calls.client, self.resource
        options = Options(fsid=calls.cluster(), caller=calls.caller, timeout=TIMEOUT)
        match self.call.split():
            case ["list"]:
                if fields.pop("reverse", False):
                    fields["sort"] = ",".join(f"-{it}" for it in fields["sort"].split(","))
                options["query"] = [(name, str(value)) for name, value in fields.items()]
                return client.list(resource, **options)
            case ["get", *detail]:
                return client.get(resource, identifier, detail="".join(detail) or None, **options)
            case ["create"]:
                return client.create(resource, fields, **options)
            case ["update"]:
                return client.update(resource, identifier, fields, **options)
            case ["delete"]:
                return client.delete(resource, identifier, **options)
        return client.apply(resource, identifier, self.call, fields, **options)

    def _refusal(self, problem: Problem) -> str:
        """With the argument that the API's field stands for."""
        about = next((each for each in self.arguments if each.field == problem.field), None)
        if about is None:
            return problem.detail
        if about.parse is None:
            return f"{problem.detail}. To do it anyway, add {about.word}"
        return f"{about.word}: {problem.detail}"

    def _print(self, reply: Reply, as_json: bool) -> None:
        if reply.headers.get(STALE) == "true":
            age = float(reply.headers.get(AGE, -1))
            since = f"; it may be {age:.0f} s old" if age >= 0 else ""
            why = "the cluster, or a part of it, does not answer"
            print(f"calamari-ctl: warning: this is stale, because {why}{since}", file=sys.stderr)
        value = reply.decode()
        if as_json:
            print_json(value)
        elif self.columns is None:
            print_object(value)
        else:  # a tree is printed as its nodes
            print_rows([node for row in value for node in row.get("nodes", [row])], self.columns)


def on(resource: str, group: str = "") -> Callable[..., Command]:
    """Makes the commands of one resource; with `group`, they begin with that word."""

    def command(word: str, text: str, call: str, *arguments: Argument, **more: Any) -> Command:
        return Command(f"{group} {word}".strip(), text, resource, call, arguments, **more)

    return command


def add_subject(
    group: argparse._SubParsersAction[argparse.ArgumentParser],
    command: AddCommand,
    subject: str,
    text: str,
    commands: Iterable[Command],
    groups: Mapping[str, str],
) -> dict[str, AddCommand]:
    """Add `calamari-ctl <subject> …`. Returns what adds more, by the word of its group."""
    parser = group.add_parser(subject, help=text, description=text)
    inner = parser.add_subparsers(required=True, metavar="command")
    adders = {"": command_adder(inner, command, subject)}
    for each in commands:
        name = each.words.rpartition(" ")[0]
        if name not in adders:
            adders[name] = commands_below(inner, command, name, groups[name])
        each.add_to(adders[name], subject)
    return adders


def _follow(calls: Calls, request: str) -> None:
    try:
        calls.follow(request, lambda line: print(printable(line), flush=True))
    except CommandError as error:
        raise CommandError(printable(str(error))) from None
    except KeyboardInterrupt:
        raise CommandError(f"Request {request} goes on in the background") from None
