"""Bootstrap a cluster: its first monitor and manager, and its cephx users.

After an interruption, a call with the same fsid continues: the monitors' key and store are kept
once they exist, and everything else is read from the monitor.
"""

from __future__ import annotations

import dataclasses
import errno
import re
import time
from typing import Any

from .. import mon_client
from ..protocol.problems import AgentError, invalid, refusal
from ..settings import DEFAULT_CLIENT, FALLBACK_CLIENT
from . import access, files, keys, lifecycle, packaged, packages, tools
from .host import Host
from .inputs import Ident, Monitors, Object, Uuid, Version
from .site import Daemon, Site, monitor_address, recall, remember
from .types import TYPES
from .types.mon import Mon

FIRST = ("mon", "mgr")
QUORUM_LIMIT = 60.0
SETTINGS = {"mon": {"auth_allow_insecure_global_id_reclaim": "false"}}
"""Without them a new cluster never becomes HEALTH_OK."""
DISABLED_MODULES = ("restful",)
"""On by default, but has a library conflict with the dashboard, and Calamari replaces it."""


def bootstrap(
    host: Host,
    fsid: Uuid,
    mon: Ident,
    address: Monitors,
    mgr: Ident,
    settings: Object | None = None,
    version: Version | None = None,
) -> dict[str, Any]:
    """Create the cluster, or resume creating it. `settings` is `{section: {option: value}}`."""
    ip, _ = monitor_address(address)
    desired = _merged(SETTINGS, _settings(settings or {}))
    if ":" in ip:
        desired = _merged(desired, {"global": {"ms_bind_ipv6": "true", "ms_bind_ipv4": "false"}})
    daemon = Daemon(fsid, "mon", mon, "mon", address)
    with host.lock("birth"):  # two bootstraps at once would take the same ports
        needed = ["monmaptool", *(TYPES[kind].program for kind in FIRST)]
        if not all(packaged.has_program(program) for program in needed) or version:
            packages.install(host, list(FIRST), version)
        with host.lock(daemon.unit):
            _first_monitor(host, daemon)
        with _as_monitor(host, daemon) as client:
            for entity, caps in (
                (FALLBACK_CLIENT, keys.ADMIN_CAPS),
                (DEFAULT_CLIENT, keys.AGENT_CAPS),
                (host.deploy_user, keys.DEPLOY_CAPS),
            ):
                access.write_keyring(host, fsid, entity, keys.obtain(client, entity, caps))
            for section, options in desired.items():
                for name, value in options.items():
                    client.bytes("config set", who=section, name=name, value=str(value))
            for module in DISABLED_MODULES:
                client.bytes("mgr module disable", module=module)
        lifecycle.create(host, fsid, "mgr", mgr, "mgr")
    return {}


def _first_monitor(host: Host, daemon: Daemon) -> None:
    """Raises AgentError, after removing a monitor that never ran."""
    mon = TYPES["mon"]
    assert isinstance(mon, Mon)
    site = Site(host, daemon)
    known = recall(host, daemon.fsid, daemon.name)
    if known is None:
        lifecycle.require_program(site)
        ip, ports = monitor_address(daemon.address)
        for port in ports:
            if Site(host, dataclasses.replace(daemon, address=ip)).listens(port):
                raise lifecycle.port_taken(ip, port)
        remember(host, daemon)
    with host.lock("access"):
        access.write_conf(host, daemon.fsid, daemon.address)
    site.make_directories()
    try:
        if not (site.directory / "store.db").is_dir():
            mon.make_store(site, _new_key(site), _first_map(site))
        lifecycle.define(site)
        lifecycle.run(site, host.units.start)
        _wait_for_quorum(site)
    except AgentError as error:
        if (known is None or not known.complete) and not lifecycle.is_still_starting(error):
            host.units.stop(daemon.unit)
            lifecycle.clear(site)
            access.forget(host, daemon.fsid)
        raise
    remember(host, dataclasses.replace(daemon, complete=True))


def _new_key(site: Site) -> str:
    """The monitors' cephx key; that of an interrupted bootstrap is reused."""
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
    """Connect as `mon.`: at first there is no other cephx user."""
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
                "If the cluster has other monitors, start them; otherwise try again",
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
