"""`calamari-ctl clear`: forget every cluster, unless that leaves a change in Ceph half done."""

from __future__ import annotations

import argparse

from calamari_client.commands.parsers import Parser
from cthulhu.config import Config

from . import stored_work
from .common import SURE, add_command
from .errors import CommandError
from .server import cthulhu_runs, database_name, require_no_other_server, wait_for_stopping_services


def clear(options: argparse.Namespace, config: Config) -> None:
    """Forget every cluster: maps, servers, events, requests. Users and the audit trail stay."""
    from django.apps import apps
    from django.db import transaction

    from cthulhu.persistence import models

    print(f"This clears {database_name(config)}")
    unfinished = [
        line for lines in stored_work.unfinished(config).lines.values() for line in lines.values()
    ]
    for line in unfinished:
        print(f"  Not finished: {line}")
    if not options.yes_i_am_sure:
        raise CommandError(
            "This forgets all clusters, servers, events and requests, and all desired state, "
            "cluster specs, connections, movements, alert rules and notification targets, "
            "and the monthly reports. "
            "Add --yes-i-am-sure if that is what you want"
        )
    wait_for_stopping_services()
    if cthulhu_runs(config):
        raise CommandError("cthulhu is running and would write it all again: stop it first")
    require_no_other_server(config)
    if unfinished and not options.abandon_unfinished:
        raise CommandError(
            "Nothing was cleared, because what Calamari has changed in Ceph for its unfinished "
            "work would stay. Start Calamari, and finish or cancel that work. To undo the changes "
            "yourself, add --abandon-unfinished"
        )
    # A cluster reappears, and must go on with its snapshots
    kept = (
        models.RbdScheduleRecord,
        models.LeaseRecord,
        models.ManagementServerRecord,
        models.MinionKeyRecord,
    )
    with transaction.atomic():
        for model in apps.get_app_config("cthulhu").get_models():
            if model in kept:
                continue
            count, _ = model._default_manager.all().delete()
            print(f"Dropped {count} rows of {model._meta.db_table}")


def add_commands(parser: Parser) -> None:
    text = "Forget all clusters, servers, events and requests, but keep the users"
    made = add_command(parser, "clear", clear, text)
    made.add_argument("--yes-i-am-sure", **SURE)
    text = "Also forget unfinished work, such as a movement, and leave its settings in Ceph"
    made.add_argument("--abandon-unfinished", action="store_true", help=text)
