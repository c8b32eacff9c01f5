"""Manage Ceph daemons and disks on this host for Calamari (docs/dev/agent.md).

A host is managed if its minion's configuration has `calamari: {manage: true}`. On unmanaged hosts
every function but `report` fails. `calamari_agent.managing` in `_utils` does the work.

All functions but `report` take an object of arguments (`?` marks optional ones), are idempotent,
and are journalled under `request_key` like `ceph.rados_commands`. They return `{"error",
"error_status", "error_code", "problem"?, "results", "host"}`; `host` is the new report.
"""

from __future__ import annotations

import importlib
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

__virtualname__ = "ceph_daemon"


def _import_agent() -> Any:
    """Import the agent as `ceph.py` does. Raises ImportError."""
    here = Path(__file__).resolve().parent.parent
    places = [str(here / name) for name in ("utils", "_utils") if (here / name).is_dir()]
    known = sys.modules.get("calamari_agent.api")
    if known and hasattr(known, "is_current") and known.is_current(here):
        return importlib.import_module("calamari_agent.managing.api")
    for name in [name for name in sys.modules if name.split(".")[0] == "calamari_agent"]:
        del sys.modules[name]
    importlib.invalidate_caches()
    sys.path[:0] = places
    try:
        return importlib.import_module("calamari_agent.managing.api")
    finally:
        for place in places:
            sys.path.remove(place)


try:
    _agent = _import_agent()
    _import_error = ""
except ImportError as _error:
    _agent = None
    _import_error = f"cannot import calamari_agent ({_error}): run saltutil.sync_all on this minion"


def __virtual__() -> Any:
    return __virtualname__ if _agent is not None else (False, _import_error)


def _settings() -> Any:
    return _agent.Settings.from_salt(__opts__, __grains__)  # noqa: F821 (Salt provides them)


def _call(
    name: str, arguments: Any, request_key: str | None, not_after: float | None
) -> dict[str, Any]:
    result: dict[str, Any] = _agent.call(_settings(), name, arguments, request_key, not_after)
    return result


def report(refresh_disks: bool = False) -> dict[str, Any]:
    """The host, its daemons and disks (docs/dev/agent.md). Changes nothing."""
    found: dict[str, Any] = _agent.get_report(_settings(), refresh_disks)
    return found


def bootstrap(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Bootstrap a cluster: its first monitor and manager, and its keyrings on this host.

    `fsid`, `mon`, `address` (`[v2:IP:3300,v1:IP:6789]`), `mgr`, `settings`? (`{section: {option:
    value}}`), `version`?.
    """
    return _call("bootstrap", arguments, request_key, not_after)


def give_access(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """The ceph.conf and cephx keys for another host, encrypted for it: `{"conf", "sealed"}`.

    `fsid`, `host` (its hostname), `public_key` (of its report).
    """
    return _call("give_access", arguments, request_key, not_after)


def take_access(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Install the result of `give_access` on this host. `fsid`, `conf`, `sealed`."""
    return _call("take_access", arguments, request_key, not_after)


def configure(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Update `mon_host` in the cluster's ceph.conf. `fsid`, `mon_host`."""
    return _call("configure", arguments, request_key, not_after)


def leave(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Remove the ceph.conf and keyrings of a cluster that has no daemons left here. `fsid`."""
    return _call("leave", arguments, request_key, not_after)


def trial(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Preflight check for a monitor: ports, free space, clock, and connections to its peers.

    `address`, `bytes`, `peers` `[[ip, port]]`, `server_time` (epoch seconds).
    """
    return _call("trial", arguments, request_key, not_after)


def install(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Install or upgrade packages: `{"packages": {name: version}}`.

    `types`, `version`?, `or_newer`?.
    """
    return _call("install", arguments, request_key, not_after)


def versions(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Ceph versions in the package repositories: `{"versions": [version]}`. No arguments."""
    return _call("versions", arguments, request_key, not_after)


def install_diamond(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Install or update Diamond: `{"state", "carbon"?}`.

    `release` (a digest of the Salt state), `interval`, and carbon's `port`, `address`? and
    `servers`?.
    """
    if isinstance(arguments, Mapping):
        opts, pillar = __opts__, __pillar__  # noqa: F821 (Salt provides them)
        arguments = {
            **arguments,
            "minion": {key: opts[key] for key in _agent.diamond.OF_THE_MINION if key in opts},
            "pillar": dict((pillar.get("calamari") or {}).get("diamond") or {}),
        }
    return _call("install_diamond", arguments, request_key, not_after)


def create(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Deploy any daemon but an OSD. `fsid`, `type`, `id`, `service`, `address`?, `options`?."""
    return _call("create", arguments, request_key, not_after)


def create_osd(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Create and start an OSD: `{"id"}`. Repeating the call with the same `uuid` is safe.

    `fsid`, `uuid`, `data`, `service`, `id`? (of a destroyed OSD), `db`?, `wal`?, `db_size`?,
    `wal_size`?, `device_class`?, `encrypted`?, `method`? (raw or lvm), `slots`?, `location`?,
    `identities`? `{path: identity}`, `replaces`? (uuid of the destroyed OSD).
    """
    return _call("create_osd", arguments, request_key, not_after)


def prepare(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """`create_osd` without starting it."""
    return _call("prepare", arguments, request_key, not_after)


def activate(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Start an OSD that is on a local disk: `{"id"}`. `fsid`, `uuid`, `service`, `location`?."""
    return _call("activate", arguments, request_key, not_after)


def start(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Start a daemon, and wait until it is ready. `fsid`, `name`."""
    return _call("start", arguments, request_key, not_after)


def stop(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Stop a daemon. It stays stopped after a reboot. `fsid`, `name`."""
    return _call("stop", arguments, request_key, not_after)


def restart(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Restart a daemon. `fsid`, `name`."""
    return _call("restart", arguments, request_key, not_after)


def reconfigure(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """The same as `redeploy`. `fsid`, `name`."""
    return _call("reconfigure", arguments, request_key, not_after)


def redeploy(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Rewrite a daemon's configuration, keyring and unit, then restart it. `fsid`, `name`."""
    return _call("redeploy", arguments, request_key, not_after)


def remove(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Remove a daemon from the cluster and this host. `fsid`, `name`, `last`?, `uuid`?."""
    return _call("remove", arguments, request_key, not_after)


def zap(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Wipe the OSDs on a device; they must have been destroyed or purged.

    `path`, `uuid`? (only this OSD), `identity`? (of the device, as the report had it).
    """
    return _call("zap", arguments, request_key, not_after)


def light(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Switch a disk's enclosure LED. `path`, `light` (ident or fault), `on`."""
    return _call("light", arguments, request_key, not_after)


def rescan(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Scan for new disks: `{"found": [path]}`. No arguments."""
    return _call("rescan", arguments, request_key, not_after)


def put_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Install Calamari's mgr module on this host. `fsid`, `code` `{file: text}`."""
    return _call("put_module", arguments, request_key, not_after)


def remove_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Remove the mgr module from this host. `fsid`."""
    return _call("remove_module", arguments, request_key, not_after)


def enable_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Enable the mgr module as the backend of `ceph orch`. `fsid`, `link` (sealed for this
    host)."""
    return _call("enable_module", arguments, request_key, not_after)


def disable_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Disable the mgr module. `fsid`, `backend` (the previous one, or empty)."""
    return _call("disable_module", arguments, request_key, not_after)


def erase(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Remove the data, logs and keyrings of a cluster without daemons. `fsid`, `disks`? (wipe)."""
    return _call("erase", arguments, request_key, not_after)


def give_peer(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Create a peer token for RBD mirroring. `fsid`, `pool`, `mode`, `site`, `public_key`."""
    return _call("give_peer", arguments, request_key, not_after)


def take_peer(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Import the token from `give_peer`. `fsid`, `pool`, `mode`, `site`, `sealed`."""
    return _call("take_peer", arguments, request_key, not_after)


def revoke_access(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Delete the cephx user with which another host deployed daemons. `fsid`, `host`."""
    return _call("revoke_access", arguments, request_key, not_after)
