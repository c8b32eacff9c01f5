"""`calamari serve`: the whole server in one directory, as any user (docs/serve.md)."""

from __future__ import annotations

import argparse
import contextlib
import ipaddress
import os
import shutil
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from calamari_client.commands.parsers import Parser
from cthulhu.base import forked, installation
from cthulhu.config import Config, ConfigError

from .. import config_file
from ..errors import CommandError
from . import agents, certificate, running, service
from .addresses import Address, in_url
from .children import set_limits
from .console import interrupt_on_signals, say, say_ready
from .home import FIRST_BIND, Home

OTHER_ADDRESS = "Choose another with --port or --listen"
LEFT_BEHIND = 20.0
"""Seconds in which the processes of a `calamari serve` that was killed stop by themselves."""


def main(arguments: Sequence[str]) -> int:
    options = _parser().parse_args(arguments)
    os.umask(0o077)
    set_limits()
    interrupt_on_signals()
    try:
        options.run(Home(options.dir), options)
    except KeyboardInterrupt:
        if options.run is not _serve:
            say("The command was interrupted, and the service may be running. You can repeat it")
            return 1
        say("Calamari has stopped")
    except (CommandError, ConfigError, OSError) as error:
        print(f"calamari serve: {error}", file=sys.stderr)
        return 1
    return 0


def _parser() -> Parser:
    data = Path(os.environ.get("XDG_DATA_HOME") or "~/.local/share")
    parser = Parser(
        prog="calamari serve",
        description="Run the whole server until Ctrl-C. The port, the addresses and the names are "
        "stored, and hold for later starts.",
    )
    add = parser.add_argument
    add("--dir", type=Path, default=data / "calamari", help="Settings and data (%(default)s)")
    add("--port", type=port, metavar="N", help="The port of the web UI and the API (8000)")
    text = "The address to listen on (127.0.0.1). One that is not on loopback gets HTTPS"
    add("--listen", type=ip_address, metavar="IP", help=text)
    add("--name", action="append", help="A host name by which users call it. Repeat it for several")
    text = "The address at which agents on the Ceph hosts reach this server (127.0.0.1: none do)"
    add("--agents", type=ip_address, metavar="IP", help=text)
    add("--as-service", action="store_true", help="For the service's unit: log to log/serve.log")
    add = parser.add_mutually_exclusive_group().add_argument
    text = "Run it as a service of systemd, which lasts over logouts and reboots"
    add("--install-service", action="store_const", dest="run", const=_install_service, help=text)
    text = "Stop and remove that service. The data stays"
    add("--remove-service", action="store_const", dest="run", const=_remove_service, help=text)
    parser.set_defaults(run=_serve)
    return parser


def port(text: str) -> int:
    if not 0 < int(text) < 65536:
        raise ValueError(text)
    return int(text)


def ip_address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address:
    return ipaddress.ip_address(text.strip("[]"))


def _serve(home: Home, options: argparse.Namespace) -> None:
    forked.prepare_titles()
    # It is removed so that salt-master does not report for the whole server
    notify_socket = os.environ.pop("NOTIFY_SOCKET", None)

    def on_ready() -> None:
        if options.as_service:
            say("The server is ready")  # the first password must not get into a log
        else:
            _print_login(home, config)
        if notify_socket:
            service.notify_ready(notify_socket)

    if options.as_service:
        # A disk that is not mounted yet must not get a new, empty server
        if not home.settings.exists():
            raise CommandError(f"There is no {home.settings}")
        service.write_output_to(home.service_log)
    with _configured(home, options) as config:
        running.run(home, config, on_ready)


def _install_service(home: Home, options: argparse.Namespace) -> None:
    # A mistake must not stop a server that runs
    home.require_own()
    stored = home.load_settings() if home.settings.exists() else None
    address = _check_options(options, stored)
    installed = service.Service(home)
    installed.require_no_other_at(address)
    installed.enable_lingering()
    with installed.stopped(), _configured(home, options) as config:
        say(f"Installing {installed.unit}")
    print(installed.install(), end="")
    say(f"It starts at each boot. To stop it, {installation.how_to('stop', home.settings)}")
    _print_login(home, config)


def _remove_service(home: Home, options: argparse.Namespace) -> None:
    installed = service.Service(home)
    if not installed.unit.exists():
        raise CommandError(f"There is no service for {home.path}. Name another with --dir")
    installed.remove()
    say(f"The service is stopped and removed. Its data stays in {home.path}")


def _print_login(home: Home, config: Config) -> None:
    address = Address.of(config.web_bind)
    scheme = "https" if address.is_https else "http"
    say_ready(f"{scheme}://{address.reached_at}", running.ADMIN, home.read_first_password())
    home.first_password.unlink(missing_ok=True)


def _check_options(options: argparse.Namespace, config: Config | None) -> Address:
    """Check the options against the stored settings, and return the address to listen on."""
    stored = Address.of(config.web_bind if config else FIRST_BIND)
    address = Address(options.listen or stored.ip, options.port or stored.port)
    # The stored port may be in use by this directory's own service
    probe = address._replace(port=0) if address.port == stored.port else address
    if probe.why_unusable():
        address.require_free(OTHER_ADDRESS)
    for name in options.name or ():
        certificate.name_of(name.lower())
    if options.agents:
        agents.require_usable(options.agents)
        has_proxy = config and config.public_url
        if not options.listen and not has_proxy:
            _require_reachable(address, options.agents)
    return address


@contextlib.contextmanager
def _configured(home: Home, options: argparse.Namespace) -> Iterator[Config]:
    """Claim the server's directories for the block, and store the options in its settings."""
    with home.claimed():
        config = home.load_settings()
        address = _check_options(options, config)
        was_killed = home.claim_run_dir(config)
        try:
            if was_killed:
                _wait_for_left_processes(config)
            address.require_free(OTHER_ADDRESS)
            config = _store_address(config, address, options.name or [])
            if options.agents:
                config = agents.store_address(config, options.agents)
            yield config
        finally:
            shutil.rmtree(config.run_dir, ignore_errors=True)


def _require_reachable(web: Address, for_agents: agents.Ip) -> None:
    if web.ip.is_loopback and not for_agents.is_loopback:
        raise CommandError(
            "Hosts fetch their bootstrap script from the web server, which listens only on "
            f"loopback. Add --listen {for_agents}. If you have a proxy, or copy the script to the "
            f"hosts yourself, add --listen {web.ip}"
        )


def _wait_for_left_processes(config: Config) -> None:
    pids = [file.read_text().strip() for file in config.run_dir.glob("*.child")]
    deadline = time.monotonic() + LEFT_BEHIND
    while time.monotonic() < deadline and any(os.path.exists(f"/proc/{pid}/cwd") for pid in pids):
        time.sleep(0.2)


def _store_address(config: Config, address: Address, given: Sequence[str]) -> Config:
    # 2.3.0 stored a wildcard as it was given, which Django does not understand
    has_wildcard = any(name.startswith("*.") for name in config.allowed_hosts)
    if str(address) == config.web_bind and not given and not has_wildcard:
        return config
    more = [in_url(str(certificate.name_of(name.lower()).value)) for name in given]
    names = [name.replace("*.", ".") for name in (*config.allowed_hosts, *address.names(), *more)]
    web = {"bind": str(address), "allowed_hosts": ",".join(dict.fromkeys(names))}
    text = config_file.with_values(config_file.text_of(config), {"calamari_web": web})
    return config_file.replace_file(config, text)
