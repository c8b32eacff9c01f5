"""`calamari-ctl standby`: set up a standby server, and hand over to it (docs/standby.md).

They use the database and not cthulhu, so they work on both servers.
"""

from __future__ import annotations

import argparse
import time

from cthulhu.config import Config

from .common import AddCommand
from .errors import CommandError
from .standby_setup import ip_address, join, prepare, server_name

SWITCHOVER_TIMEOUT = 40.0


def switchover(options: argparse.Namespace, config: Config) -> None:
    from cthulhu.persistence import lease, management_servers

    _require_standby(config)
    held = lease.read()
    if held.active is None:
        raise CommandError("No server is active: see `calamari-ctl status`")
    if held.active == options.to:
        print(f"{held.active} is active already")
        return
    rows = [row for row in management_servers.rows() if options.to in (None, row.id)]
    standby = next((row for row in rows if row.id != held.active), None)
    if standby is None:
        raise CommandError(f"There is no standby server {options.to or 'yet'}")
    if not standby.can_take_over:
        raise CommandError(f"{standby.id} cannot take over: {standby.problem or 'no contact'}")
    try:
        lease.change(held.record.term, successor=standby.id)
    except lease.LeaseLost:
        raise CommandError("The active server has just changed: nothing was done") from None
    deadline = time.monotonic() + SWITCHOVER_TIMEOUT
    while time.monotonic() < deadline:
        now = [(row.id, row.state, row.problem) for row in management_servers.rows()]
        if (standby.id, "active", None) in now:
            print(f"{standby.id} is active")
            return
        time.sleep(0.5)
    raise CommandError(f"{standby.id} has not taken over yet: see `calamari-ctl status`")


def remove(options: argparse.Namespace, config: Config) -> None:
    from cthulhu.persistence import management_servers
    from cthulhu.persistence.models import ManagementServerRecord

    _require_standby(config)
    row = next((row for row in management_servers.rows() if row.id == options.name), None)
    if row is None:
        raise CommandError(f"There is no server {options.name}")
    if row.state != "no_contact":
        raise CommandError(
            f"{row.id} is running: `systemctl disable --now calamari.target` there comes first"
        )
    ManagementServerRecord.objects.filter(name=row.id).delete()
    print(f"Removed {row.id}. It still has the database's password and salt-master's key")


def _require_standby(config: Config) -> None:
    if config.standby is None:
        raise CommandError("No standby is set up: see `calamari-ctl standby prepare`")


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    text = "A second server that takes over when this one fails"
    parser = group.add_parser("standby", help=text, description=text)
    inner = parser.add_subparsers(required=True, metavar="command")
    first = command(inner, "prepare", prepare, "On the first server: write the file for `join`")
    for option, text in (
        ("--address", "this server's own"),
        ("--standby-address", "the standby's own"),
        ("--virtual-address", "the one that moves; hosts and users connect to it"),
    ):
        first.add_argument(option, type=ip_address, required=True, help=text)
    # It is audited in the shared database
    second = command(inner, "join", join, "On the second server: become the standby", False)
    second.add_argument("--yes-i-am-sure", action="store_true")
    for made in (first, second):
        made.add_argument("file")
        made.add_argument("--name", type=server_name, help="of this server (its host name)")
    text = "Hand over to the standby, as before maintenance"
    command(inner, "switchover", switchover, text).add_argument(
        "--to", metavar="NAME", help="do nothing if this server is active already"
    )
    command(inner, "remove", remove, "Forget a server that is gone").add_argument("name")
    for name, made in inner.choices.items():
        made.set_defaults(command=f"standby {name}")
