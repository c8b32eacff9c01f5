"""`calamari-ctl initialize`, and what other commands check of the server as a whole."""

from __future__ import annotations

import argparse
import os
import secrets
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path

import msgspec

from calamari_web.configuration import read_secret_key
from cthulhu.base import installation
from cthulhu.base.private_file import write_private
from cthulhu.config import Config
from cthulhu.persistence.database import database_settings
from cthulhu.rpc.client import LostRemote, RpcClient, RpcError

from .errors import CommandError
from .failures import hidden, real_user
from .metrics import write_carbon_files
from .migrating import migrate
from .users import ask_name, ask_password


def initialize(options: argparse.Namespace, config: Config) -> None:
    """Everything a new server needs; on a server that has it all, nothing changes."""
    from calamari_rest.audit import audited_command

    if make_secret_key(config.secret_key_path):
        print(f"Created the secret key {config.secret_key_path}")
    migrate(config, backs_up=not options.no_backup)
    if config.has_sqlite:
        Path(config.database_url.partition("///")[2]).chmod(0o640)
    print("The database is up to date")
    # Only for a new server: an operator's files are not touched
    if not (config.carbon_config / "carbon.conf").exists() and write_carbon_files(config):
        print(f"Wrote carbon's configuration to {config.carbon_config}")
    hand_over(config)
    with audited_command(real_user(), "initialize", shlex.join(hidden(sys.argv[1:]))):
        _add_roles_and_superuser(options)
    if cthulhu_runs(config):
        restart = installation.how_to("restart", config.path)
        print(f"cthulhu is running: {restart}, so that it uses what is new")


def database_name(config: Config) -> str:
    """For messages, so without the password. Settings for one SQLite file have the same name."""
    settings = database_settings(config.database_url)
    if config.has_sqlite:
        return f"the database {Path(settings['NAME']).resolve()}"
    server = f"{settings['HOST'] or 'localhost'}:{settings['PORT'] or 5432}"
    return f"the PostgreSQL database {settings['NAME']} on {server}"


def cthulhu_runs(config: Config) -> bool:
    """Also when it is of another version, and answers in another form."""
    try:
        RpcClient(config.rpc_socket, timeout=5).status()
    except LostRemote:
        return False
    except (RpcError, msgspec.DecodeError):
        return True
    return True


def wait_for_stopping_services() -> None:
    """`systemctl stop calamari.target` returns before its services have stopped. systemd limits
    how long they take."""
    jobs = ["systemctl", "list-jobs", "--no-legend", "cthulhu.*", "calamari-*", "salt-*"]
    while shutil.which(jobs[0]):
        if b"stop" not in subprocess.run(jobs, capture_output=True, check=False).stdout.split():
            return
        time.sleep(0.2)


def require_stopped(config: Config) -> None:
    """No cthulhu can start here until this process ends. Raises CommandError if one runs."""
    from cthulhu.standby import process_lock

    wait_for_stopping_services()
    try:
        process_lock.lock(config)
    except process_lock.DatabaseInUse:
        raise CommandError(
            f"Calamari runs here: first {installation.how_to('stop', config.path)}"
        ) from None


def require_no_other_server(config: Config) -> None:
    """Raises CommandError while a cthulhu anywhere uses the database, or waits for it."""
    from django.db import connection

    from cthulhu.persistence import lease, management_servers
    from cthulhu.persistence.models import LeaseRecord

    if (
        config.has_sqlite
        or LeaseRecord._meta.db_table not in connection.introspection.table_names()
    ):
        return
    running = [row.id for row in management_servers.rows() if row.state != "no_contact"]
    if name := lease.read().active or ", ".join(running):
        raise CommandError(f"cthulhu is running on {name}: stop it, and wait ten seconds")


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
    write_private(path, f"{secrets.token_urlsafe(50)}\n")
    return True
