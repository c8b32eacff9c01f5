"""`calamari`: the command line for a remote server, over the REST API (docs/client.md)."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.util import find_spec

from . import account, api_command, completion
from .commands import running
from .commands.calls import Calls
from .commands.output import printable
from .commands.parsers import Group, add_format
from .errors import ClientError, CommandError, NotAuthenticated
from .lazy_parser import LazyParser
from .rest_transport import PROGRAM, RestTransport
from .version import __version__

DEMO = "calamari_demo"
"""It is there only where the server is installed."""


def main(arguments: Sequence[str] | None = None) -> int:
    given = list(sys.argv[1:] if arguments is None else arguments)
    if given[:1] == ["demo"] and find_spec(DEMO):
        import_module(f"{DEMO}.installed").main()
    parser = make_parser()
    if given[:1] == [completion.COMPLETE]:
        found = completion.candidates(parser, given[1:])
        sys.stdout.writelines(f"{word}\n" for word in found)
        return 0 if found else running.FAILED
    options = parser.parse_args(given)
    if "shared" not in options:
        parser.error("demo must be the first word")
    try:
        if any("\ud800" <= each <= "\udfff" for each in "".join(given)):
            raise CommandError("The command line is not UTF-8", code="invalid")
        if "only_on_the_server" in options:
            raise CommandError(f"Run this on the server: calamari-ctl {options.command}")
        status = running.run(options, Calls(options, RestTransport(), PROGRAM))
        sys.stdout.flush()
    except ClientError as error:
        if isinstance(error, NotAuthenticated) and options.command != "login":
            error.detail += " Run `calamari login`, or set CALAMARI_TOKEN to a valid token"
        error.detail = "\n".join(map(printable, error.detail.splitlines()))
        status = running.report(PROGRAM, options, error)
        return running.INTERRUPTED if error.code == "interrupted" else status
    except KeyboardInterrupt:
        running.report(PROGRAM, options, CommandError("Interrupted", code="interrupted"))
        return running.INTERRUPTED
    except BrokenPipeError:  # `| head`
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return running.FAILED
    return status


def make_parser() -> LazyParser:
    parser = LazyParser(
        prog=PROGRAM,
        description="Manage Ceph clusters through a Calamari server.",
        epilog="Begin with `calamari login URL`, or set CALAMARI_URL and CALAMARI_TOKEN.",
    )
    parser.add_argument("--version", action="version", version=f"{PROGRAM} {__version__}")
    add_format(parser)
    group: Group = parser.add_subparsers(required=True, metavar="command")  # type: ignore[assignment]
    account.add_commands(group)
    running.add_commands(group)
    api_command.add_commands(group)
    completion.add_commands(group)
    if find_spec(DEMO):
        text = "Run a real Ceph cluster, Salt and Calamari in one directory"
        group.add_parser("demo", help=text).add_argument("run|start|stop|status|destroy")
    return parser
