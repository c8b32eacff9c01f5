"""Starts the processes of `calamari serve`, and keeps them running."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
import time
from collections.abc import Callable

from cthulhu.base import installation
from cthulhu.config import Config
from salt_gateway import preloading, start_master

from ..errors import CommandError
from . import agents, ceph_client, certificate, readiness
from .addresses import Address
from .children import Children, rotate_log, server_commands
from .console import ignore_signals, say
from .home import Home
from .programs import CARBON, MASTER, WITH_SALT

ADMIN = "admin"
START_TIMEOUT = 600.0


def run(home: Home, config: Config, on_ready: Callable[[], None]) -> None:
    """Run the server until KeyboardInterrupt. Raises CommandError and OSError."""
    address = Address.of(config.web_bind)
    _prepare(home, config)
    commands = server_commands() | {MASTER: start_master.command(config)}
    if config.carbon_line is None:
        del commands[CARBON]
    if address.is_https:
        commands["web"] += _prepare_tls(home, config)
    children = Children(commands, config.run_dir, config.log_dir)
    try:
        _start(children, home)
        _wait_until_ready(children, config, address)
        on_ready()
        while config.run_dir.exists():
            children.check()
            rotate_log(home.service_log)
            time.sleep(0.5)
        raise CommandError(
            f"{config.run_dir} was removed. systemd does that when a user logs out. With "
            "--install-service, the server keeps running"
        )
    finally:
        ignore_signals()
        children.stop()


def _prepare(home: Home, config: Config) -> None:
    """Write the generated files, and set the variables that the processes inherit."""
    say(f"Starting. For calamari-ctl: export CALAMARI_CONFIG={shlex.quote(str(home.settings))}")
    home.empty_run_dir(config)
    takes_agents = agents.is_open(config)
    home.configure_salt(config, takes_agents)
    config.state_dir.mkdir(exist_ok=True)
    config.log_dir.mkdir(exist_ok=True)
    ceph_client.activate(config.run_dir / "bindings")
    for sentence in ceph_client.limitations(home.path):
        say(sentence)
    if takes_agents:
        say(agents.describe_ports(config))
    else:
        os.environ[installation.SALT_ON_LOOPBACK] = "1"
    os.environ.update(
        CALAMARI_CONFIG=str(home.settings),
        SALT_CONFIG_DIR=str(config.salt_config.parent),
        PYTHONUNBUFFERED="1",
    )


def _prepare_tls(home: Home, config: Config) -> list[str]:
    """Provide a certificate, and return gunicorn's options for it."""
    names = []
    for name in config.allowed_hosts:
        if name.startswith("."):  # Django's form of a domain with all names below it
            names.append(f"*{name}")
        if name != "*":
            names.append(name.strip("[]."))
    generated = config.state_dir / "tls"
    public, key = certificate.choose(home.path / "tls", generated, ",".join(names))
    if public.parent == generated:
        os.environ[installation.TLS_PIN] = certificate.pin_of(public)
    return [f"--certfile={public}", f"--keyfile={key}"]


def _start(children: Children, home: Home) -> None:
    """Salt starts while the database is prepared."""
    password = home.read_first_password()
    user = f"--admin-username={ADMIN}" if password else "--no-admin"
    later = [child for child in children.all if child.name not in WITH_SALT]
    with subprocess.Popen(
        [sys.executable, "-m", "calamari_ctl.main", "initialize", user],
        env=os.environ | {"CALAMARI_PASSWORD": password or ""},
        cwd="/",
        stdout=subprocess.DEVNULL,
    ) as initializing:
        preloading.import_salt()
        for child in children.all:
            if child not in later:
                child.is_forked = True
                child.start()
    if initializing.returncode:
        raise CommandError("The database could not be prepared")
    for child in later:
        child.start()


def _wait_until_ready(children: Children, config: Config, address: Address) -> None:
    deadline = time.monotonic() + START_TIMEOUT
    while True:
        problem = next(readiness.problems(config, address.reached_at, address.is_https), None)
        for child in children.all:
            if child.pid() is None and child.log:
                lines = child.log.read_text(errors="replace").splitlines()[-8:]
                head = f"{child.name} has ended during its start. The end of {child.log} is:"
                raise CommandError("\n".join([head, *lines]))
        if problem is None:
            return
        if time.monotonic() > deadline:
            raise CommandError(f"{problem}. The logs are in {config.log_dir}")
        time.sleep(0.1)
