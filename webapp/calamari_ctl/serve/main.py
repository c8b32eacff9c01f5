"""`calamari serve`: the whole server in one directory, as any user (docs/serve.md)."""

from __future__ import annotations

import argparse
import ipaddress
import os
import shlex
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from calamari_client.commands.parsers import Parser
from cthulhu.config import Config, ConfigError
from salt_gateway import preloading, start_master

from .. import config_file
from ..errors import CommandError
from . import ceph_client, certificate, readiness
from .addresses import Address, in_url
from .children import Children, server_commands, set_limits
from .console import ignore_signals, interrupt_on_signals, say, say_ready
from .home import Home
from .programs import CARBON, MASTER, WITH_SALT

ADMIN = "admin"
START_TIMEOUT = 600.0
LEFT_BEHIND = 20.0
"""Seconds in which the processes of a `calamari serve` that was killed stop by themselves."""


def main(arguments: Sequence[str]) -> int:
    options = _parser().parse_args(arguments)
    os.umask(0o077)
    set_limits()
    interrupt_on_signals()
    try:
        _serve(Home(options.dir), options)
    except KeyboardInterrupt:
        say("Calamari has stopped")
    except (CommandError, ConfigError, OSError) as error:
        print(f"calamari serve: {error}", file=sys.stderr)
        return 1
    return 0


def _parser() -> Parser:
    data = Path(os.environ.get("XDG_DATA_HOME") or "~/.local/share")
    parser = Parser(
        prog="calamari serve",
        description="Run the whole server until Ctrl-C. The port, the address and the names are "
        "stored, and hold for later starts.",
    )
    add = parser.add_argument
    add("--dir", type=Path, default=data / "calamari", help="Settings and data (%(default)s)")
    add("--port", type=port, metavar="N", help="The port of the web UI and the API (8000)")
    text = "The address to listen on (127.0.0.1). One that is not on loopback gets HTTPS"
    add("--listen", type=ip_address, metavar="IP", help=text)
    add("--name", action="append", help="A host name by which users call it. Repeat it for several")
    return parser


def port(text: str) -> int:
    if not 0 < int(text) < 65536:
        raise ValueError(text)
    return int(text)


def ip_address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address:
    return ipaddress.ip_address(text.strip("[]"))


def _serve(home: Home, options: argparse.Namespace) -> None:
    home.claim()
    config = home.load_settings()
    stored = Address.of(config.web_bind)
    address = Address(options.listen or stored.ip, options.port or stored.port)
    was_killed = home.claim_run_dir(config)
    try:
        if was_killed:
            _wait_for_left_processes(config)
        address.require_free("Choose another with --port or --listen")
        config = _store_address(config, address, options.name or [])
        _prepare(home, config)
        _run(home, config, address)
    finally:
        shutil.rmtree(config.run_dir, ignore_errors=True)


def _wait_for_left_processes(config: Config) -> None:
    pids = [file.read_text().strip() for file in config.run_dir.glob("*.child")]
    deadline = time.monotonic() + LEFT_BEHIND
    while time.monotonic() < deadline and any(os.path.exists(f"/proc/{pid}/cwd") for pid in pids):
        time.sleep(0.2)


def _store_address(config: Config, address: Address, given: Sequence[str]) -> Config:
    if str(address) == config.web_bind and not given:
        return config
    more = [in_url(str(certificate.name_of(name.lower()).value)) for name in given]
    names = dict.fromkeys([*config.allowed_hosts, *address.names(), *more])
    values = {"calamari_web": {"bind": str(address), "allowed_hosts": ",".join(names)}}
    return config_file.replace_file(
        config, config_file.with_values(config_file.text_of(config), values)
    )


def _prepare(home: Home, config: Config) -> None:
    say(f"Starting. For calamari-ctl: export CALAMARI_CONFIG={shlex.quote(str(home.settings))}")
    for sentence in ceph_client.missing_packages():
        say(sentence)
    home.empty_run_dir(config)
    home.configure_salt(config)
    config.state_dir.mkdir(exist_ok=True)
    config.log_dir.mkdir(exist_ok=True)
    ceph_client.link_bindings(config.run_dir / "bindings")
    paths = os.environ.get("PYTHONPATH"), str(config.run_dir / "bindings")
    os.environ.update(
        CALAMARI_CONFIG=str(home.settings),
        SALT_CONFIG_DIR=str(config.salt_config.parent),
        PYTHONPATH=os.pathsep.join(filter(None, paths)),
        PYTHONUNBUFFERED="1",
    )
    sys.path.insert(0, str(config.run_dir / "bindings"))


def _start(children: Children, home: Home) -> None:
    """Salt starts while the database is prepared."""
    password = _first_password(home)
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


def _first_password(home: Home) -> str | None:
    return home.first_password.read_text() if home.first_password.exists() else None


def _run(home: Home, config: Config, address: Address) -> None:
    commands = server_commands() | {MASTER: start_master.command(config)}
    if config.carbon_line is None:
        del commands[CARBON]
    if address.is_https:
        names = [name.strip("[].") for name in config.allowed_hosts if name != "*"]
        public, key = certificate.choose(
            home.path / "tls", config.state_dir / "tls", ",".join(names)
        )
        commands["web"] += [f"--certfile={public}", f"--keyfile={key}"]
    children = Children(commands, config.run_dir, config.log_dir)
    try:
        _start(children, home)
        _wait_until_ready(children, config, address)
        scheme = "https" if address.is_https else "http"
        say_ready(f"{scheme}://{address.reached_at}", ADMIN, _first_password(home))
        home.first_password.unlink(missing_ok=True)
        while config.run_dir.exists():
            children.check()
            time.sleep(0.5)
        raise CommandError(
            f"{config.run_dir} was removed. systemd does that when a user logs out, unless "
            "`loginctl enable-linger` was run"
        )
    finally:
        ignore_signals()
        children.stop()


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
