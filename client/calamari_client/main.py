"""`calamari`: the command line for a remote server, over the REST API (docs/client.md)."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.util import find_spec

from . import account, api_command, completion
from .commands import fleet, health, judging, monitoring, running, saved_report
from .commands.arguments import switch
from .commands.calls import Calls
from .commands.command import command
from .commands.parsers import Parser
from .commands.subjects import Subject, add_subjects
from .errors import ClientError, CommandError, NotAuthenticated
from .rest_transport import PROGRAM, RestTransport, saved_cluster, server_url
from .server import SERVER, serve
from .version import __version__

DEMO = "calamari_demo"
"""It is there only where the server is installed."""
ALL = switch("--all", "Show all clusters, as `fleet` does")


def _status(options: argparse.Namespace, calls: Calls) -> object:
    if not saved_report.is_given(options):
        return (fleet.overview if options.all else health.status)(options, calls)
    if options.all or getattr(options, "cluster", None) or getattr(options, "watch", False):
        raise CommandError("--from takes none of --all, --cluster and --watch", code="invalid")
    return health.status_of_report(options, calls)


STATUS = command(
    "", "list", ALL, saved_report.FROM, *judging.OPTIONS, help=monitoring.STATUS, run=_status
)
SUBJECTS = (
    *(account.LOGINS, Subject("status", "status", [STATUS]), *running.SUBJECTS, *account.SUBJECTS),
    *(api_command.SUBJECT, completion.SUBJECT),
)


def main(arguments: Sequence[str] | None = None) -> int:
    given = list(sys.argv[1:] if arguments is None else arguments)
    if given[:1] == ["demo"] and find_spec(DEMO):
        import_module(f"{DEMO}.installed").main()
    if given[:1] == ["serve"]:
        return serve(given[1:])
    if given[:1] == ["-s"]:  # as with `ceph`
        given[0] = "status"
    parser = make_parser()
    if given[:1] == [completion.COMPLETE]:
        found = completion.candidates(parser, given[1:])
        sys.stdout.writelines(f"{word}\n" for word in found)
        return 0 if found else running.FAILED
    options = judging.parse(parser, given)
    if "shared" not in options:
        parser.error("demo and serve must be the first word")
    try:
        if any("\ud800" <= each <= "\udfff" for each in "".join(given)):
            raise CommandError("The command line is not UTF-8", code="invalid")
        # Neither waits for a server to come back
        tries_once = judging.is_plugin(options) or getattr(options, "watch", False)
        transport = RestTransport(judging.NAGIOS_TIMEOUT if tries_once else None)
        status = running.run(options, Calls(options, transport, PROGRAM, saved_cluster, server_url))
        sys.stdout.flush()
    except ClientError as error:
        if isinstance(error, NotAuthenticated) and options.command != "login":
            error.detail += " Run `calamari login`, or set CALAMARI_TOKEN to a valid token"
        # The server's advice names its own command line
        shared = "|".join(parser.commands.keys() - {"status"})
        error.detail = re.sub(rf"calamari-ctl(?= ({shared})\b)", PROGRAM, error.detail)
        status = running.report(PROGRAM, options, error)
        return running.INTERRUPTED if error.code == "interrupted" else status
    except KeyboardInterrupt:
        running.report(PROGRAM, options, CommandError("Interrupted", code="interrupted"))
        return running.INTERRUPTED
    except BrokenPipeError:  # `| head`
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return running.FAILED
    return status


def make_parser() -> Parser:
    parser = Parser(
        prog=PROGRAM,
        description="Manage Ceph clusters through a Calamari server.",
        epilog="Begin with `calamari login URL`, or set CALAMARI_URL and CALAMARI_TOKEN.",
    )
    parser.add_argument("--version", action="version", version=f"{PROGRAM} {__version__}")
    add_subjects(parser, SUBJECTS)
    if find_spec(SERVER):
        parser.add_command("serve", "Run the whole server for your own clusters, as any user")
    if find_spec(DEMO):
        text = "Run a real Ceph cluster, Salt and Calamari in one directory"
        parser.add_command("demo", text).add_argument("run|start|stop|status|destroy")
    return parser
