"""Command: words for an operation of the API. What it leaves out comes from the declaration."""

from __future__ import annotations

import argparse
import re
import shlex
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ..connection import Reply
from ..errors import ApiError, ClientError, Invalid
from ..operations import Entry, operation_of, resources
from ..risks import advised
from . import arguments as given
from .arguments import Argument, argument, local, switch
from .asking import without_advice
from .calls import Calls, noun, request_of
from .declared_arguments import NULL, completed
from .files import read_secret
from .output import CSV, Columns, cell, fields, print_rows, print_value, printable, tell
from .parsers import Parser, add_common_options

Run = Callable[[argparse.Namespace, Calls], Any]
"""Prints text, and returns the document for `--json`; None for that of its changes."""

# fmt: off
TIMEOUT = local("--timeout", "Stop waiting after this time. The request goes on", given.count,
                metavar="SECONDS")
CHANGING = (
    switch("--ask", "Show the object, and ask before a change"),
    local("--if-match", "Change the object only if it still has this ETag", metavar="ETAG"),
    TIMEOUT,
)
LISTING = (
    local("--filter", "List only the rows that match, as in up=false, 'size>1024' or 'name~test'",
          given.condition, action="append", metavar="FIELD=VALUE"),
    local("--sort", "Sort by these fields, separated by commas", metavar="FIELDS"),
    switch("--reverse", "Sort in descending order"),
    local("--columns", "Print these fields, separated by commas", metavar="FIELDS"),
)
LIMIT = argument("--limit", "", given.number, "List this many rows: 20 by default, 1000 at most",
                 default=20, metavar="N")
# fmt: on
ACCEPT_RISK = argument(
    "--accept-risk",
    "accept_risks",
    str,
    "Accept this risk, which a refusal has named. Repeat the option for several risks. All other checks still apply",
    action="append",
    metavar="CODE",
)
SPECS = "cluster_spec", "service_file", "service_plan"
"""Their errors have several lines, and name the fields of a spec."""
WATCH = "Repeat the command every two seconds, until Ctrl-C"
EXIT_STATUS = "Exit with 0 if nothing changed, 3 if something did, and 4 if the outcome is unknown"


@dataclass(frozen=True)
class Command:
    """The argument for the field `id` names the object; the others are the query or the body."""

    words: str
    operation: str = ""
    arguments: tuple[Argument, ...] = ()
    help: str = ""
    resource: str = ""
    only: bool = False
    """It has no options for the other fields of its operation."""
    without: str = ""
    """Fields that get no option, because `run` or another command sets them."""
    fixed: Mapping[str, Any] = field(default_factory=dict)
    """Fields that no argument has set."""
    run: Run | None = None
    """In place of `perform`. The fields are in `options.fields`."""
    covers: str = ""
    """Other operations that it stands for, separated by commas: `purge`, or `pool.get`."""
    audited: bool | None = None
    """It may change something, or shows a secret. By default, all but a GET is."""
    passes_on: bool = False
    columns: Columns | None = None
    says: str = ""
    """Printed after a change, with `{id}` and the fields of the reply."""
    why_stale: Callable[[Calls], list[str]] | None = None

    @cached_property
    def declared(self) -> Entry:
        return operation_of(self.resource, self.operation) if self.operation else {"method": "GET"}

    @property
    def lists(self) -> bool:
        is_list = self.operation == "list" and "singleton" not in resources()[self.resource]
        return is_list and not self.only

    @cached_property
    def claimed(self) -> set[str]:
        """The fields that it has been told about."""
        named = (name for each in self.arguments for name in each.fields)
        return {*named, *self.without.split(), *self.fixed}

    @cached_property
    def all_arguments(self) -> list[Argument]:
        known, reads = self.declared.get("fields", {}), self.declared["method"] == "GET"
        arguments = [*self.arguments]
        for name in known.keys() & {"accept_risks"} if self.only else known:
            # An option must not be named like a common one
            own = f"{self.words.split()[-2:][0]}-" * (name in given.COMMON)
            if name == "accept_risks" and name not in self.claimed:
                arguments.append(ACCEPT_RISK)
            elif name not in self.claimed:
                arguments.append(argument(f"--{own}{re.sub('_+', '-', name)}", name))
        if self.lists and "paginated" in resources()[self.resource]:
            arguments.append(LIMIT)
        found: list[Argument] = []
        for each in arguments:
            about = known.get(each.fields[0], {}) if self._sends(each) else {}
            found += _secret(each, about) if "secret" in about else [completed(each, about, reads)]
        return found

    def _sends(self, it: Argument) -> bool:
        """Whether it is a part of the query or body."""
        return bool(it.fields) and not (it.fields == ("id",) and "{id}" in self.declared["path"])

    def fill(self, parser: Parser) -> None:
        audited = self.declared["method"] != "GET" if self.audited is None else self.audited
        parser.passes_on, parser.allow_abbrev = self.passes_on, not self.passes_on
        parser.set_defaults(shared=self, audited=audited, command=self.words)
        common, usage = add_common_options(parser), []
        common.add_argument("--detailed-exitcode", action="store_true", help=EXIT_STATUS)
        if self.resource and not audited and not self.passes_on:
            common.add_argument("--watch", "-w", action="store_true", help=WATCH)
        for each in (*LISTING * self.lists, *CHANGING * audited):
            self._add(parser, common, completed(each, {}, False))
        for each in self.all_arguments:
            action = self._add(parser, parser, each)
            if action.required or not action.option_strings:
                form = {"?": "[{}]", "+": "{}..."}.get(str(action.nargs), "{}")
                said = filter(None, [*action.option_strings[:1], action.metavar])
                usage.append(form.format(" ".join(map(str, said))))
        parser.usage = " ".join(["%(prog)s", *usage, "[options]", *["WORD..."] * self.passes_on])

    def _add(self, parser: Parser, section: Any, each: Argument) -> argparse.Action:
        help = self._in_own_words(each.help).replace("%", "%%")
        more = {"default": None, "help": help, **each.more}
        more |= {"type": each.parse} if each.parse else {}
        parser.offers[each.dest] = more.pop("offers", None) or parser.offers.get(each.dest, ())
        if each.word.startswith("-"):
            more["dest"] = each.dest
        names = each.word.split() if "dest" in more else [each.dest]
        made: argparse.Action = section.add_argument(*names, **more)
        return made

    def __call__(self, options: argparse.Namespace, calls: Calls) -> Any:
        try:
            options.fields = self._fields(options, calls)
            return (self.run or perform)(options, calls)
        except ClientError as error:
            if error.detail == "Not found" and getattr(options, "id", None):  # no route takes it
                error.detail = f"There is no {noun(self.resource)} {cell('', options.id)}"
            error.detail = self._refusal(error)
            raise

    def _fields(self, options: argparse.Namespace, calls: Calls) -> dict[str, Any]:
        found, known = dict(self.fixed), self.declared.get("fields", {})
        for each in self.all_arguments:
            if not self._sends(each):
                continue
            name, value = each.fields[0], getattr(options, each.dest)
            about = known.get(name, {})
            if "secret" in about:
                if name not in found and (value or "required" in about):
                    found[name] = read_secret(noun(name).capitalize(), value or "-")
            elif len(each.fields) > 1:
                found |= value or {}
            elif value and isinstance(value, list) and isinstance(value[0], tuple):
                found[name] = dict(value)
            elif value is not None and name == "pool" and about["kind"] == "integer":
                found[name] = int(calls.id_of("pool", value))
            elif value is not None:
                found[name] = None if value is NULL else value
        return found

    def _in_own_words(self, text: str) -> str:
        """With options in place of the API's fields."""
        words = {it.fields[0]: it.word.split()[-1] for it in self.all_arguments if it.fields}
        options = {name: word for name, word in words.items() if word.startswith("--")}
        return re.sub(
            r"`(\w+)`|(?<=\b[Ss]et )(\w+_\w+|force)\b",
            lambda found: options.get(found[1] or found[2], found[0]),
            text,
        )

    def _refusal(self, problem: ClientError) -> str:
        detail = problem.detail
        if found := re.fullmatch(r"Object of type (\w+) with id (.*) not found", detail, re.DOTALL):
            return printable(f"There is no {noun(found[1])} {found[2]}")
        if isinstance(problem, Invalid) and self.lists and "__" in (problem.field or ""):
            return printable(f"--filter: {detail.removeprefix(f'{problem.field}: ')}")
        if isinstance(problem, ApiError) and problem.risks:
            if not any("accept_risks" in each.fields for each in self.all_arguments):
                return printable(detail)  # such as `calamari api`, whose body takes them
            codes = advised((risk["code"], risk["accept"]) for risk in problem.risks)
            options = " ".join(f"{ACCEPT_RISK.word} {shlex.quote(code)}" for code in codes)
            return printable(f"{without_advice(problem)}. To do it anyway, add {options}")
        if self.resource in SPECS:
            return detail
        detail = printable(self._in_own_words(detail))
        about = next((it for it in self.all_arguments if problem.field in it.fields), None)
        about = about or next((it for it in LISTING if it.dest == problem.field), None)
        detail = detail.replace("Set --", "To do it anyway, add --").replace(" set --", " add --")
        if about is None or not isinstance(problem, ApiError):
            return detail
        if about.more.get("action") == "store_true" or about.more.get("const") is False:
            advice = f"{detail.rstrip('.')}. To do it anyway, add {about.word}"
            return detail if about.word in detail else advice
        if about.word[0] == "-" or isinstance(problem, Invalid):
            return f"{about.word}: {detail.removeprefix(f'{problem.field}: ')}"
        return detail


def _secret(each: Argument, about: Entry) -> Iterator[Argument]:
    """A secret is never a word of the command line, which other users can see."""
    what = about.get("help") or f"The {noun(each.fields[0])}"
    help = f"{what.rstrip('.')}. It is asked for, or read from standard input"
    yield argument(each.word, each.fields[0], help=help, action="store_const", const="-")
    help = f"Read the {noun(each.fields[0])} from this file"
    yield argument(f"{each.word}-file", each.fields[0], help=help, metavar="FILE")


def command(words: str, operation: str, *arguments: Argument, **more: Any) -> Command:
    return Command(words, operation, arguments, **more)


def setting(words: str, help: str, *arguments: Argument, **fixed: Any) -> Command:
    """A command that changes only the given fields of an object."""
    return Command(words, "update", arguments, help, only=True, fixed=fixed)


def perform(options: argparse.Namespace, calls: Calls, columns: Columns | None = None) -> Any:
    """Call the command's operation for each object that is named, and print the outcome."""
    it: Command = options.shared
    ids: list[str | None] = [None]
    if "{id}" in it.declared["path"]:
        # The objects of `orchestrator` are clusters
        named = getattr(options, "id", None)
        named = named if isinstance(named, list) else [calls.cluster() if named is None else named]
        ids = [calls.id_of(it.resource, str(each)) for each in named]
    if it.declared.get("retry", "always") == "always":
        query = options.fields | (_selection(options) if it.lists else {})
        reply = calls.send(it.resource, it.operation, ids[0], query)
        return _print(options, calls, reply, columns or it.columns)
    if len(ids) > 1:
        calls.agree_together(it.resource, it.operation, ids, options.fields)
    for id in ids:
        reply = calls.send(it.resource, it.operation, id, options.fields)
        if request := request_of(reply):
            calls.follow(request)
        elif reply.status == 304:
            print("Nothing to change")
        elif it.says:
            tell(it.says.format_map({**(reply.data or {}), "id": id}))
        elif reply.data is None:
            print("Removed" if it.operation == "delete" else "Done")
        else:
            print_value(reply.data)
    return None


def _selection(options: argparse.Namespace) -> dict[str, str | None]:
    sort = options.sort or options.fields.get("sort")
    if options.reverse:
        sort = sort or resources()[options.shared.resource].get("key", "id")
        sort = ",".join(f"-{each}".removeprefix("--") for each in sort.split(","))
    return {**dict(options.filter or ()), "sort": sort}


def _print(options: argparse.Namespace, calls: Calls, reply: Reply, columns: Columns | None) -> Any:
    it: Command = options.shared
    calls.warn_if_stale(reply, it.why_stale(calls) if reply.stale and it.why_stale else [])
    known, total = reply.details or (0, 0)
    if known < total:
        calls.warn(f"{known} of {total} rows have details so far; --fresh reads all of them")
    value, about = reply.data, resources()[it.resource]
    if it.lists and "paginated" in about:
        # A table's reader sees where it ends, but a file is taken for the whole list
        if value.get("next") and getattr(options, "format", "") == CSV:
            calls.warn(f"These are only the first {len(value['results'])} rows; --limit lists more")
        value = value["results"]
    if value == [] and not reply.stale and (pool := options.fields.get("pool__eq")):
        with suppress(ApiError):  # the role may not list pools
            calls.id_of("pool", pool)
    if it.lists and (options.columns or not columns):
        columns = fields(
            *options.columns.split(",") if options.columns else about.get("columns", ())
        )
    for name in options.columns.split(",") if it.lists and options.columns and value else ():
        if name not in value[0]:
            calls.warn(f"warning: there is no field {name}")
    if columns and isinstance(value, list):
        # A tree is printed as its nodes
        print_rows([node for row in value for node in row.get("nodes", [row])], columns)
    else:
        print_value(value | {"etag": reply.etag} if reply.etag_fields else value)
    return value
