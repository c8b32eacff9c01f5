"""`calamari-ctl`: administration from a shell on the server (docs/calamari-ctl.md).

Exit status 0 when the command did what it says, 1 when it could not (the reason is on stderr),
2 for a command line that makes no sense. Passwords are asked for, or read from the environment
variable CALAMARI_PASSWORD; `--password` works too, but shows in the list of processes.

What changes something is written to the audit trail, before and after, as the API's calls are.
An error in the program itself is written to a private file, which the message names.
"""

from __future__ import annotations

import argparse
import os
import shlex
import sys
from collections.abc import Sequence
from contextlib import ExitStack

import msgspec

from calamari_client.commands import running
from calamari_client.errors import ClientError
from calamari_client.lazy_parser import LazyParser
from calamari_web.configuration import load_config
from cthulhu.config import Config, ConfigError
from cthulhu.errors import CalamariError
from cthulhu.rpc.client import LostRemote, RpcError

from . import backup, database, sso, standby
from .common import PROGRAM, Calls, Run
from .errors import CommandError
from .failures import hidden, real_user, write_failure
from .metrics import check, clean, configure, positive, resize, subtree, top, whole
from .server import clear, initialize, status, tell_warnings
from .users import add_user, assign_role, change_password, disable_user, enable_user, rename_user


def main(arguments: Sequence[str] | None = None) -> int:
    given = list(sys.argv[1:] if arguments is None else arguments)
    options = _parser().parse_args(given)
    config = None
    try:
        config = load_config()
        if not options.devmode and os.geteuid() != 0 and not os.access(config.state_dir, os.W_OK):
            raise CommandError(f"Run calamari-ctl as root: it needs {config.state_dir}")
        if options.command in ("initialize", "restore", "standby join"):
            config.state_dir.mkdir(parents=True, exist_ok=True)  # SQLite would not make it
        _set_up_django()
        tell_warnings(config)
        return _run(options, config, given)
    except ClientError as error:
        failure = error
    except (ConfigError, CalamariError) as error:
        failure = CommandError(str(error))
    except RpcError as error:
        failure = CommandError(error.problem.detail)
    except LostRemote as error:
        failure = CommandError(f"{error}. Is cthulhu running?")
    except msgspec.DecodeError:
        failure = CommandError("cthulhu runs another version: restart it")
    except KeyboardInterrupt:
        running.report(PROGRAM, options, CommandError("Interrupted", code="interrupted"))
        return running.INTERRUPTED
    except Exception as error:  # the edge of the process: its caller gets a reason and a file
        detail = f"{type(error).__name__}: {error}\n{write_failure(config, given)}"
        failure = CommandError(detail, code="internal")
    return running.report(PROGRAM, options, failure)


def _run(options: argparse.Namespace, config: Config, given: list[str]) -> int:
    with ExitStack() as stack:
        if options.audited:
            _audit(stack, str(options.command), given)
        if "shared" in options:
            return running.run(options, Calls(options, config))
        run: Run = options.run
        run(options, config)
        return 0


def _audit(stack: ExitStack, command: str, given: list[str]) -> None:
    from django.db import DatabaseError

    from calamari_rest.audit import audited_command

    try:
        stack.enter_context(audited_command(real_user(), command, shlex.join(hidden(given))))
    except DatabaseError as error:
        raise CommandError(
            f"The audit trail cannot be written, so nothing was changed: {error}. "
            "Has `calamari-ctl initialize` been run?"
        ) from error


def _set_up_django() -> None:
    import django
    from django.db import DatabaseError, connection

    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "calamari_web.settings")
    django.setup()
    try:
        connection.ensure_connection()
    except DatabaseError as error:
        raise CommandError(f"The database cannot be opened: {error}") from error


def _command(
    group: argparse._SubParsersAction[argparse.ArgumentParser],
    name: str,
    run: Run,
    text: str,
    audited: bool = True,
) -> argparse.ArgumentParser:
    added = group.add_parser(name, help=text, description=text)
    added.set_defaults(run=run, audited=audited, command=name)
    return added


def _parser() -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = LazyParser(prog=PROGRAM, description="Administer Calamari.")
    parser.add_argument(
        "--devmode", action="store_true", help="run as a user other than root (for developers)"
    )
    group = parser.add_subparsers(required=True, metavar="command")

    # It makes the table of the audit trail first, and then writes to it by itself.
    text = "Prepare (or upgrade) this server"
    first = _command(group, "initialize", initialize, text, audited=False)
    first.add_argument("--admin-username")
    first.add_argument("--admin-password")
    first.add_argument("--admin-email", default="")
    first.add_argument(
        "--no-admin", action="store_true", help="do not ask for a first administrator"
    )

    added = _command(group, "add_user", add_user, "Add a user with the role read/write")
    added.add_argument("username")
    added.add_argument("--email", required=True)
    added.add_argument("--password")

    role = _command(group, "assign_role", assign_role, "Give a user one role")
    role.add_argument("username")
    role.add_argument(
        "--role", required=True, help="readonly, read/write, superuser or a custom role"
    )

    password = _command(group, "change_password", change_password, "Change a user's password")
    password.add_argument("username")
    password.add_argument("--password")

    _command(group, "disable_user", disable_user, "Disable a user").add_argument("username")
    _command(group, "enable_user", enable_user, "Enable a disabled user").add_argument("username")

    rename = _command(group, "rename_user", rename_user, "Rename a user")
    rename.add_argument("username")
    rename.add_argument("new_username")

    text = "Forget all clusters, servers, events and requests; users stay"
    _command(group, "clear", clear, text).add_argument("--yes-i-am-sure", action="store_true")

    _command(group, "status", status, "Show the status of cthulhu and the clusters", audited=False)

    for module in (backup, database, standby, sso):
        module.add_commands(group, _command)
    running.add_commands(group)
    _add_metrics(group)
    return parser


def _add_metrics(group: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    text = "Metrics storage: carbon's configuration and the whisper files"
    metrics = group.add_parser("metrics", help=text, description=text)
    commands = metrics.add_subparsers(required=True, metavar="command")
    text = "Write carbon's files for the settings of calamari.conf"
    added = _command(commands, "configure", configure, text)
    added.set_defaults(command="metrics configure")

    text = "Compare the whisper files with their storage class"
    looked = _command(commands, "check", check, text, audited=False)
    looked.add_argument("--all", action="store_true", help="List every finding")
    text = "Give every series the retention and aggregation of its class, keeping its points"
    resized = _command(commands, "resize", resize, text)
    resized.set_defaults(command="metrics resize")
    resized.add_argument("--verbose", action="store_true", help="Name each series")
    text = "Disk usage by subtree: bytes, series, seconds since the newest point"
    rooms = _command(commands, "top", top, text, audited=False)
    rooms.add_argument("--depth", type=whole, default=2, help="components of the names (2)")
    rooms.add_argument("--limit", type=whole, default=20, help="subtrees that are shown (20)")
    text = "Remove files that are corrupt, empty, or stale"
    cleaned = _command(commands, "clean", clean, text)
    cleaned.set_defaults(command="metrics clean")
    cleaned.add_argument("--yes-i-am-sure", action="store_true")
    for one in (looked, cleaned):
        one.add_argument("--stale-days", type=positive, help="days without a point")
    for one in (looked, resized, rooms, cleaned):
        text = "only this subtree, like servers.h1"
        one.add_argument("prefix", nargs="?", type=subtree, default="", help=text)


if __name__ == "__main__":
    sys.exit(main())
