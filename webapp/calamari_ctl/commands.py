"""All commands of calamari-ctl."""

from __future__ import annotations

from calamari_client.commands import running
from calamari_client.commands.parsers import Parser
from calamari_client.commands.subjects import add_subjects

from . import backup, balance, clear, database, restore, sso, standby, status
from .common import SURE, add_command
from .metrics import check, clean, configure, positive, resize, subtree, top, whole
from .server import initialize
from .users import add_user, assign_role, change_password, disable_user, enable_user, rename_user

PASSWORD = "Other users can see this password in the list of processes: prefer CALAMARI_PASSWORD"


def add_commands(parser: Parser) -> None:
    # It makes the table of the audit trail first, and then writes to it by itself.
    text = "Prepare this server, or finish its upgrade"
    first = add_command(parser, "initialize", initialize, text, audited=False)
    first.add_argument("--admin-username", help="The name of the first superuser")
    first.add_argument("--admin-password", help=PASSWORD)
    first.add_argument("--admin-email", default="", help="The address of the first superuser")
    first.add_argument("--no-admin", action="store_true", help="Do not create a first superuser")
    text = "Upgrade the database without backing it up first"
    first.add_argument("--no-backup", action="store_true", help=text)

    made = {}
    for run, text in (
        (add_user, "Add a user with the role read/write"),
        (assign_role, "Give a user one role"),
        (change_password, "Change a user's password"),
        (disable_user, "Disable a user"),
        (enable_user, "Enable a disabled user"),
        (rename_user, "Rename a user"),
    ):
        made[run] = add_command(parser, run.__name__, run, text)
        made[run].add_argument("username", help="The name of the user")
    made[add_user].add_argument("--email", required=True, help="The user's address")
    for run in (add_user, change_password):
        made[run].add_argument("--password", help=PASSWORD)
    text = "One of readonly, read/write and superuser, or a custom role"
    made[assign_role].add_argument("--role", required=True, help=text)
    made[rename_user].add_argument("new_username", help="The new name")

    clear.add_commands(parser)
    for module in (status, backup, restore, balance, database, standby, sso):
        module.add_commands(parser)
    _add_metrics(parser.add_command("metrics", "Carbon's configuration, and the whisper files"))
    add_subjects(parser, running.SUBJECTS, over_rest=False)


def _add_metrics(parser: Parser) -> None:
    text = "Write carbon's files for the settings of calamari.conf"
    add_command(parser, "configure", configure, text)
    text = "Compare the whisper files with their storage class"
    looked = add_command(parser, "check", check, text, audited=False)
    looked.add_argument("--all", action="store_true", help="List every finding")
    text = "Give every series the retention and aggregation of its class, keeping its points"
    resized = add_command(parser, "resize", resize, text)
    resized.add_argument("--verbose", action="store_true", help="Name each series")
    text = "Show the bytes, series and age of the newest point in each subtree"
    rooms = add_command(parser, "top", top, text, audited=False)
    text = "Group by this many components of the names, 2 by default"
    rooms.add_argument("--depth", type=whole, default=2, help=text)
    text = "Show this many subtrees, 20 by default"
    rooms.add_argument("--limit", type=whole, default=20, help=text)
    cleaned = add_command(parser, "clean", clean, "Remove files that are corrupt, empty or stale")
    cleaned.add_argument("--yes-i-am-sure", **SURE)
    for one in (looked, cleaned):
        text = "Treat a series as stale after this many days without a point"
        one.add_argument("--stale-days", type=positive, help=text)
    for one in (looked, resized, rooms, cleaned):
        text = "Look only at this subtree, such as servers.h1"
        one.add_argument("prefix", nargs="?", type=subtree, default="", help=text)
