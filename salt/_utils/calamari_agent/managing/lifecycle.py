"""The lifecycle of a daemon: deploy, start, stop, redeploy, remove.

    absent ──create──► incomplete ──it responds──► complete ──remove──► absent
                            └──it fails to start: roll back──► absent

Repeating `create` completes an incomplete daemon.
"""

from __future__ import annotations

import contextlib
import dataclasses
import errno
import logging
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ..protocol.problems import AgentError, CommandError, invalid, refusal
from . import cluster_rules, disks, files, firewalld, keys, packaged
from .daemon_type import DaemonType
from .host import Host
from .inputs import DaemonName, Ident, Object, Switch, Text, TypeName, Uuid
from .site import Daemon, Site, forget, recall, remember
from .types import TYPES

log = logging.getLogger(__name__)

START_LIMIT = 120.0
"""Seconds in which a started daemon must become ready."""
LONGEST_SOCKET = 107
"""Bytes in the path of a unix socket."""
Result = dict[str, Any]


def create(
    host: Host,
    fsid: Uuid,
    type: TypeName,
    id: Ident,
    service: Text,
    address: Text | None = None,
    options: Object | None = None,
    location: Object | None = None,
) -> Result:
    """Deploy any daemon but an OSD. An existing one is updated to match the arguments."""
    if TYPES[type].on_disk:
        raise invalid("type", f"{type} needs a disk: use create_osd")
    _check(TYPES[type], options or {})
    if location:
        options = {**(options or {}), "location": location}
    daemon = Daemon(fsid, type, id, service, address or "", options or {})
    with Site(host, daemon) as site, host.lock(daemon.unit):
        too_long = len(str(site.socket)) - LONGEST_SOCKET
        if too_long > 0:
            raise invalid("id", f"is {too_long} characters too long for the daemon's admin socket")
        deploy(site)
    return {}


def _check(kind: DaemonType, options: Object) -> None:
    """Raises AgentError (`invalid`) for options that the type does not understand."""
    for name in options:
        if name not in kind.options:
            known = ", ".join(kind.options) or "none"
            raise invalid("options", f"{kind.name} does not support {name}; it supports {known}")
    for name, why in kind.objections(options).items():
        raise invalid("options", f"{name} {why}")
    try:
        kind.ports(options)
    except (TypeError, ValueError) as error:
        raise invalid("options", f"a port must be a number: {error}") from error


def deploy(site: Site) -> None:
    """Bring the daemon to its desired state and start it. Raises AgentError, CommandError.

    The caller holds the daemon's lock, and does the rollback for an OSD.
    """
    host, daemon = site.host, site.daemon
    known = recall(host, daemon.fsid, daemon.name)
    done = dataclasses.replace(daemon, complete=True)
    if known == done and site.state().state == "running" and site.kind.answers(site):
        return
    is_new = known is None or not known.complete
    if is_new:
        require_program(site)
    require_ports(site, known)
    if is_new:
        remember(host, daemon)
    try:
        write(site)
        run(site, host.units.restart)
    except (AgentError, CommandError) as error:
        if is_new and not site.kind.on_disk and not is_still_starting(error):
            roll_back(site)
        raise
    remember(host, done)


def require_program(site: Site) -> None:
    """Raises AgentError (`package_missing`)."""
    kind = site.kind
    if not packaged.has_program(kind.program):
        raise refusal(
            "package_missing",
            f"{kind.program} is not installed on this host",
            f"Install the packages: ceph_daemon.install with types [{kind.name}], or "
            f"`apt-get install {' '.join(kind.packages)}` on the host",
            errno.ENOENT,
        )


def require_ports(site: Site, known: Daemon | None) -> None:
    """Raises AgentError (`port_taken`)."""
    its_own = site.kind.ports(known.options) if known and site.state().state == "running" else []
    for port in site.kind.ports(site.daemon.options):
        if port not in its_own and site.listens(port):
            raise port_taken(site.daemon.address or "this host", port)


def port_taken(where: str, port: int) -> AgentError:
    return refusal(
        "port_taken",
        f"Another program listens on port {port} of {where}",
        f"Choose another port, or stop that program: `ss -ltnp 'sport = :{port}'` shows it",
        errno.EADDRINUSE,
    )


def write(site: Site) -> None:
    """Write its directories, keyring, configuration and unit."""
    kind, daemon = site.kind, site.daemon
    site.make_directories()
    if kind.has_key:
        entity = kind.entity(daemon.id)
        key = keys.obtain(site.client, entity, kind.caps(site))
        site.write("keyring", keys.keyring(entity, key))
    kind.prepare(site)
    define(site)


def define(site: Site) -> None:
    """Write its unit and logrotate rule, and open its ports."""
    site.host.units.put(site.unit())
    cluster_rules.write(site.host, site.daemon.fsid)
    _update_firewall(site.host)


def _update_firewall(host: Host) -> None:
    """A firewall error does not block a daemon: the report names the ports that stay closed."""
    try:
        firewalld.update(host)
    except AgentError as error:
        log.warning("The firewall was not updated: %s", error)


def run(site: Site, begin: Callable[[str], None]) -> None:
    """Start it and wait until it is ready. Raises AgentError (`did_not_start`,
    `still_starting`)."""
    begin(site.daemon.unit)
    _wait(site, site.daemon.name, site.logs, lambda: site.kind.answers(site))


def _wait(
    daemon: Site | packaged.PackagedDaemon, name: str, logs: Path, answers: Callable[[], bool]
) -> None:
    deadline = time.monotonic() + START_LIMIT
    while True:
        state = daemon.state()
        if state.state != "running":
            raise refusal(
                "did_not_start",
                f"{name} did not start. {state.why}. Last log lines: {daemon.last_log_lines()}",
                f"See {logs} on the host, fix the cause, and start it again",
                errno.EIO,
            )
        if answers():
            return
        if time.monotonic() > deadline:
            raise refusal(
                "still_starting",
                f"{name} runs, but has not responded for {START_LIMIT:g} s",
                f"Wait and check again. If it still does not respond, see {logs} on the host",
                errno.ETIMEDOUT,
            )
        time.sleep(0.1)


def is_still_starting(error: Exception) -> bool:
    """Whether it may yet succeed."""
    return isinstance(error, AgentError) and error.problem["code"] == "still_starting"


def roll_back(site: Site) -> None:
    """Undo a failed deployment, as far as the cluster is reachable."""
    host, kind, daemon = site.host, site.kind, site.daemon
    host.units.stop(daemon.unit)
    try:
        kind.leave(site)
        if kind.has_key:
            site.client.bytes("auth del", entity=kind.entity(daemon.id))
    except (AgentError, CommandError):
        return  # a repeated call completes or rolls back the rest
    clear(site)


def clear(site: Site) -> None:
    """Remove a stopped daemon's files from the host."""
    site.host.units.remove(site.daemon.unit)
    site.kind.clear(site)
    files.remove(site.directory)
    files.remove(site.socket)
    forget(site.host, site.daemon)
    _update_firewall(site.host)


# -- existing daemons ----------------------------------------------------------------------------


def ours(host: Host, fsid: str, name: str) -> Daemon:
    """Raises AgentError (`unknown_daemon`)."""
    found = recall(host, fsid, name)
    if found is None:
        raise refusal(
            "unknown_daemon",
            f"Calamari has not deployed {name} of cluster {fsid} on this host",
            "See the list of this host's daemons; those in Ceph's own units can only be started, "
            "stopped and restarted",
            errno.ENOENT,
        )
    return found


def start(host: Host, fsid: Uuid, name: DaemonName) -> Result:
    """Start it unless it runs."""
    with host.lock(f"calamari-{fsid}-{name}"):
        begin(host, fsid, name, "start")
    return {}


def restart(host: Host, fsid: Uuid, name: DaemonName) -> Result:
    with host.lock(f"calamari-{fsid}-{name}"):
        begin(host, fsid, name, "restart")
    return {}


def begin(host: Host, fsid: str, name: str, how: str) -> None:
    """`start` or `restart` it, and wait until it is ready. The caller holds its lock."""
    if found := _packaged(host, fsid, name):
        found.start(how)
        _wait(found, name, host.places.log, found.answers)
        return
    with Site(host, ours(host, fsid, name)) as site:
        _update_firewall(host)  # the firewall may have been enabled since
        run(site, host.units.start if how == "start" else host.units.restart)


def _packaged(host: Host, fsid: str, name: str) -> packaged.PackagedDaemon | None:
    return None if recall(host, fsid, name) else packaged.find(host, fsid, name)


def stop(host: Host, fsid: Uuid, name: DaemonName) -> Result:
    """Stop it. It stays stopped when the host boots."""
    with host.lock(f"calamari-{fsid}-{name}"):
        if found := _packaged(host, fsid, name):
            found.stop()
            daemon = Daemon(fsid, found.type, found.id)
        else:
            daemon = ours(host, fsid, name)
            host.units.stop(daemon.unit)
        with Site(host, daemon) as site:
            if not found:
                files.remove(site.socket)  # OSDs and managers leave it, which looks like a crash
            _hand_over(site)
    return {}


def _hand_over(site: Site) -> None:
    """Errors are ignored: the daemon has stopped, and the cluster notices that eventually."""
    with contextlib.suppress(AgentError, CommandError):
        site.kind.hand_over(site)


def redeploy(host: Host, fsid: Uuid, name: DaemonName) -> Result:
    """Rewrite configuration, keyring and unit, then restart: few daemons reload them."""
    with host.lock(f"calamari-{fsid}-{name}"), Site(host, ours(host, fsid, name)) as site:
        write(site)
        run(site, host.units.restart)
    return {}


def remove(
    host: Host, fsid: Uuid, name: DaemonName, last: Switch | None = None, uuid: Uuid | None = None
) -> Result:
    """Remove a daemon from the cluster and this host. One that is already gone is not an error.

    A monitor's data is moved to `removed/`. An OSD keeps its disk, cephx key and id until it is
    zapped and destroyed or purged. `last`: the cluster is being deleted and is not contacted.
    `uuid` identifies an OSD, since ids are reused. Of the daemons in Ceph's own units, only
    destroyed or purged OSDs can be removed.
    """
    with host.lock(f"calamari-{fsid}-{name}"):
        if daemon := recall(host, fsid, name):
            _require_uuid(name, daemon.options.get("uuid"), uuid)
            _remove(host, daemon, bool(last))
            uuid = daemon.options.get("uuid")
        elif (found := packaged.find(host, fsid, name)) and found.type == "osd":
            _require_uuid(name, found.uuid, uuid)
            uuid = found.uuid or uuid
            found.remove()
        if uuid:
            disks.close_mappings(host, uuid)
    return {}


def _require_uuid(name: str, found: str | None, expected: str | None) -> None:
    if found and expected and found != expected:
        raise refusal(
            "other_osd",
            f"{name} of this host has the uuid {found}, not {expected}",
            "It is another OSD with the same id: see the list of this host's daemons",
            errno.ESTALE,
        )


def _remove(host: Host, daemon: Daemon, last: bool) -> None:
    with Site(host, daemon) as site:
        if not last:
            site.kind.leave(site)
        host.units.stop(daemon.unit)
        if not last:
            _hand_over(site)
        if site.kind.has_key and not site.kind.on_disk and not last:
            site.client.bytes("auth del", entity=site.kind.entity(daemon.id))
        if site.kind.keeps_removed and site.directory.is_dir():
            removed = files.make_directory(site.directory.parent / "removed", files.ceph())
            site.directory.replace(removed / f"{daemon.name}_{time.strftime('%Y-%m-%dT%H:%M:%S')}")
        clear(site)
