"""A new cluster: its first monitor and manager, and the keys to go on with.

Whatever ends it, asking again with the same fsid goes on with the same cluster: the monitors' key and
the store are kept as soon as they exist, and all that follows is asked of the monitor itself.
"""

from __future__ import annotations

import dataclasses
import errno
import re
import time
from typing import Any

from .. import mon_client
from ..problems import AgentError
from ..settings import DEFAULT_CLIENT, FALLBACK_CLIENT
from . import access, files, keys, life, packaged, packages, tools
from .host import Host
from .inputs import Ident, Monitors, Object, Uuid, Version, monitor_address
from .refusals import invalid, refusal
from .site import Daemon, Site, recall, remember
from .types import TYPES
from .types.mon import Mon

FIRST = ("mon", "mgr")
QUORUM_LIMIT = 60.0
SETTINGS = {"mon": {"auth_allow_insecure_global_id_reclaim": "false"}}
"""Without them a new cluster never becomes HEALTH_OK."""
NEEDLESS_MODULES = ("restful",)
"""On by default. It quarrels with the dashboard about a library, and Calamari does its work."""


def bootstrap(
    host: Host,
    fsid: Uuid,
    mon: Ident,
    address: Monitors,
    mgr: Ident,
    settings: Object | None = None,
    version: Version | None = None,
) -> dict[str, Any]:
    """Make the cluster `fsid`, or go on making it. `settings` is `{section: {option: value}}`."""
    ip, _ = monitor_address(address)
    wanted = _merged(SETTINGS, _settings(settings or {}))
    if ":" in ip:
        wanted = _merged(wanted, {"global": {"ms_bind_ipv6": "true", "ms_bind_ipv4": "false"}})
    daemon = Daemon(fsid, "mon", mon, "mon", address)
    with host.alone("birth"):  # two at once would take the same ports
        needed = ["monmaptool", *(TYPES[kind].program for kind in FIRST)]
        if not all(packaged.has_program(program) for program in needed) or version:
            packages.install(host, list(FIRST), version)
        with host.alone(daemon.unit):
            _first_monitor(host, daemon)
        with _as_monitor(host, daemon) as client:
            for entity, caps in (
                (FALLBACK_CLIENT, keys.EVERYTHING),
                (DEFAULT_CLIENT, keys.AGENT_CAPS),
                (host.manager, keys.MANAGER_CAPS),
            ):
                access.write_keyring(host, fsid, entity, keys.obtain(client, entity, caps))
            for section, options in wanted.items():
                for name, value in options.items():
                    client.bytes("config set", who=section, name=name, value=str(value))
            for module in NEEDLESS_MODULES:
                client.bytes("mgr module disable", module=module)
        life.create(host, fsid, "mgr", mgr, "mgr")
    return {}


def _first_monitor(host: Host, daemon: Daemon) -> None:
    """Raises AgentError; then nothing is left of a monitor that never ran."""
    mon = TYPES["mon"]
    assert isinstance(mon, Mon)
    site = Site(host, daemon)
    known = recall(host, daemon.fsid, daemon.name)
    if known is None:
        life.require_program(site)
        ip, ports = monitor_address(daemon.address)
        for port in ports:
            if Site(host, dataclasses.replace(daemon, address=ip)).listens(port):
                raise life.port_taken(ip, port)
        remember(host, daemon)
    with host.alone("access"):
        access.write_conf(host, daemon.fsid, daemon.address)
    site.make_directories()
    try:
        if not (site.directory / "store.db").is_dir():
            mon.make_store(site, _new_key(site), _first_map(site))
        life.define(site)
        life.run(site, host.units.start)
        _wait_for_quorum(site)
    except AgentError as error:
        if (known is None or not known.complete) and not life.is_still_starting(error):
            host.units.stop(daemon.unit)
            life.clear(site)
            access.forget(host, daemon.fsid)
        raise
    remember(host, dataclasses.replace(daemon, complete=True))


def _new_key(site: Site) -> str:
    """The monitors' key; what an interrupted birth has written is used again."""
    path = site.directory / "keyring"
    found = re.search(r"key = (\S+)", path.read_text()) if path.exists() else None
    return found[1] if found else tools.run("ceph-authtool", "--gen-print-key").strip()


def _first_map(site: Site) -> bytes:
    daemon = site.daemon
    path = files.make_directory(site.host.places.home) / f"monmap-{daemon.fsid}"
    files.remove(path)
    tools.run(
        "monmaptool", "--create", "--fsid", daemon.fsid, "--enable-all-features",
        "--addv", daemon.id, daemon.address, str(path),
    )  # fmt: skip
    monmap = path.read_bytes()
    files.remove(path)
    return monmap


def _as_monitor(host: Host, daemon: Daemon) -> mon_client.MonClient:
    """A connection with the monitors' own key: at first there is no other."""
    keyring = Site(host, daemon).directory / "keyring"
    settings = dataclasses.replace(host.settings, client_name="mon.", keyring=keyring)
    return mon_client.connect(settings, host.conf(daemon.fsid))


def _wait_for_quorum(site: Site) -> None:
    deadline = time.monotonic() + QUORUM_LIMIT
    while (site.ask("mon_status") or {}).get("state") not in ("leader", "peon"):
        if time.monotonic() > deadline:
            raise refusal(
                "still_starting",
                f"{site.daemon.name} runs, but has no quorum after {QUORUM_LIMIT:g} s",
                "If the cluster has other monitors, start them; else ask again",
                errno.ETIMEDOUT,
            )
        time.sleep(0.1)


def _settings(given: Object) -> dict[str, dict[str, Any]]:
    for section, options in given.items():
        if not isinstance(options, dict):
            raise invalid("settings", f"{section} must be an object of options")
    return dict(given)


def _merged(first: Object, second: Object) -> dict[str, dict[str, Any]]:
    return {key: {**first.get(key, {}), **second.get(key, {})} for key in {**first, **second}}
