"""The commands of calamari-ctl that are about the server as a whole: initialize, clear, status."""

from __future__ import annotations

import argparse
import os
import secrets
import shlex
import sys
from pathlib import Path

import msgspec

from calamari_web.configuration import read_secret_key
from cthulhu.config import Config
from cthulhu.rpc.client import LostRemote, RpcClient, RpcError

from .errors import CommandError
from .failures import hidden, real_user
from .metrics import write_missing_carbon_files
from .users import ask_name, ask_password


def initialize(options: argparse.Namespace, config: Config) -> None:
    """Everything a new server needs; on a server that has it all, nothing changes."""
    from django.core.management import call_command

    from calamari_rest.audit import audited_command

    if make_secret_key(config.secret_key_path):
        print(f"Created the secret key {config.secret_key_path}")
    call_command("migrate", interactive=False, verbosity=0)
    if config.database_url.startswith("sqlite:"):
        Path(config.database_url.partition("///")[2]).chmod(0o640)
    print("The database is up to date")
    if write_missing_carbon_files(config):
        print(f"Wrote carbon's configuration to {config.carbon_config}")
    hand_over(config)
    with audited_command(real_user(), "initialize", shlex.join(hidden(sys.argv[1:]))):
        _add_roles_and_superuser(options)
    if cthulhu_runs(config):
        print("cthulhu is running: `systemctl restart calamari.target` makes it use what is new")


def cthulhu_runs(config: Config) -> bool:
    """Also when it is of another version, and answers in another form."""
    try:
        RpcClient(config.rpc_socket, timeout=5).status()
    except LostRemote:
        return False
    except (RpcError, msgspec.DecodeError):
        return True
    return True


def _add_roles_and_superuser(options: argparse.Namespace) -> None:
    from django.contrib.auth.models import Group, User

    from calamari_rest.roles import GROUPS, Role, assign_role

    for role in GROUPS:
        Group.objects.get_or_create(name=role.value)
    if options.admin_username is None and (
        options.no_admin or User.objects.filter(is_superuser=True).exists()
    ):
        return
    name = options.admin_username or ask_name()
    if User.objects.filter(username=name).exists():
        print(f"The user {name} already exists, and keeps password and role")
        return
    password = options.admin_password or ask_password(f"Password for {name}: ")
    user = User.objects.create_user(name, options.admin_email, password)
    assign_role(user, Role.SUPERUSER)
    print(f"Added the superuser {name}")


def hand_over(config: Config) -> None:
    """What root has just made belongs to the user as whom cthulhu and the web process run."""
    user_id = config.user_id
    if user_id is None or os.geteuid() != 0:
        return
    for path in (config.state_dir, config.log_dir, *config.state_dir.iterdir()):
        if path.exists():
            os.chown(path, user_id, -1)


def make_secret_key(path: Path) -> bool:
    """Write a new key, readable by its owner only, unless there is one."""
    if read_secret_key(path) is not None:
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "w") as file:
        file.write(secrets.token_urlsafe(50) + "\n")
    return True


def tell_warnings(config: Config) -> None:
    for warning in config.warnings:
        print(f"calamari-ctl: warning: {config.path}: {warning}", file=sys.stderr)


def clear(options: argparse.Namespace, config: Config) -> None:
    """Forget every cluster: maps, servers, events, requests. Users and the audit trail stay."""
    from django.apps import apps
    from django.db import transaction

    from cthulhu.persistence.models import RbdScheduleRecord

    if not options.yes_i_am_sure:
        raise CommandError(
            "This forgets all clusters, servers, events and requests, and all desired state, "
            "cluster specs, alert rules and notification targets. "
            "Add --yes-i-am-sure if that is what you want"
        )
    if cthulhu_runs(config):
        raise CommandError("cthulhu is running and would write it all again: stop it first")
    with transaction.atomic():
        for model in apps.get_app_config("cthulhu").get_models():
            if model is RbdScheduleRecord:  # the cluster reappears, and must go on with snapshots
                continue
            count, _ = model._default_manager.all().delete()
            print(f"Dropped {count} rows of {model._meta.db_table}")


def status(options: argparse.Namespace, config: Config) -> None:
    """What runs. Raises LostRemote when cthulhu does not."""
    client = RpcClient(config.rpc_socket, timeout=10)
    service = client.status()
    print(f"cthulhu {service.version}, running since {service.started}")
    gateway = service.gateway
    print(
        "salt gateway: " + ("connected" if gateway.connected else f"not connected: {gateway.error}")
    )
    clusters = client.list("cluster").decode()
    for cluster in clusters:
        print(
            f"cluster {cluster['display_name']} {cluster['id']}, last update {cluster['update_time']}"
        )
    if not clusters:
        print("no cluster has reported in yet")
