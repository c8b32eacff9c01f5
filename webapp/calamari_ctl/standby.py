"""`calamari-ctl standby`: set up a standby server, and hand over to it (docs/server.md).

They use the database and not cthulhu, so they work on both servers.
"""

from __future__ import annotations

import argparse
import time

from calamari_client.commands.parsers import Parser
from cthulhu.config import Config

from .common import SURE, add_command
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


def add_commands(parser: Parser) -> None:
    inner = parser.add_command("standby", "A second server that takes over when this one fails")
    first = add_command(inner, "prepare", prepare, "Write the file for `join`, on the first server")
    for option, text in (
        ("--address", "The address of this server"),
        ("--standby-address", "The address of the standby"),
        ("--virtual-address", "The address that moves, to which hosts and users connect"),
    ):
        first.add_argument(option, type=ip_address, required=True, help=text)
    # It is audited in the shared database
    second = add_command(inner, "join", join, "Become the standby, on the second server", False)
    second.add_argument("--yes-i-am-sure", **SURE)
    for made in (first, second):
        made.add_argument("file", help="The file that `prepare` writes and `join` reads")
        text = "The name of this server, by default its host name"
        made.add_argument("--name", type=server_name, help=text)
    text = "Hand over to the standby, as before maintenance"
    add_command(inner, "switchover", switchover, text).add_argument(
        "--to", metavar="NAME", help="Do nothing if the server with this name is active already"
    )
    made = add_command(inner, "remove", remove, "Forget a server that is gone")
    made.add_argument("name", help="The name of the server")
