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
from collections.abc import Callable, Mapping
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
    return _agent.call(_settings(), name, arguments, request_key, not_after)


def _journalled(name: str, doc: str) -> Callable[..., dict[str, Any]]:
    """The Salt function that passes its call on to the agent's function of the same name."""

    def function(
        arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
    ) -> dict[str, Any]:
        return _call(name, arguments, request_key, not_after)

    function.__name__, function.__doc__ = name, doc
    return function


def report(refresh_disks: bool = False) -> dict[str, Any]:
    """The host, its daemons and disks (docs/dev/agent.md). Changes nothing."""
    return _agent.get_report(_settings(), refresh_disks)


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


bootstrap = _journalled(
    "bootstrap",
    """Bootstrap a cluster: its first monitor and manager, and its keyrings on this host.

    `fsid`, `mon`, `address` (`[v2:IP:3300,v1:IP:6789]`), `mgr`, `settings`? (`{section: {option:
    value}}`), `version`?.
    """,
)
give_access = _journalled(
    "give_access",
    """The ceph.conf and cephx keys for another host, encrypted for it: `{"conf", "sealed"}`.

    `fsid`, `host` (its hostname), `public_key` (of its report).
    """,
)
take_access = _journalled(
    "take_access", "Install the result of `give_access` on this host. `fsid`, `conf`, `sealed`."
)
configure = _journalled(
    "configure", "Update `mon_host` in the cluster's ceph.conf. `fsid`, `mon_host`."
)
leave = _journalled(
    "leave", "Remove the ceph.conf and keyrings of a cluster that has no daemons left here. `fsid`."
)
trial = _journalled(
    "trial",
    """Preflight check for a monitor: ports, free space, clock, and connections to its peers.

    `address`, `bytes`, `peers` `[[ip, port]]`, `server_time` (epoch seconds).
    """,
)
install = _journalled(
    "install",
    """Install or upgrade packages: `{"packages": {name: version}}`.

    `types`, `version`?, `or_newer`?.
    """,
)
update_packages = _journalled("update_packages", "Update all packages but Ceph's. No arguments.")
reboot = _journalled("reboot", "Reboot the host, unless it has booted since `boot_id`.")
versions = _journalled(
    "versions",
    'Ceph versions in the package repositories: `{"versions": [version]}`. No arguments.',
)
create = _journalled(
    "create",
    "Deploy any daemon but an OSD. `fsid`, `type`, `id`, `service`, `address`?, `options`?.",
)
create_osd = _journalled(
    "create_osd",
    """Create and start an OSD: `{"id"}`. Repeating the call with the same `uuid` is safe.

    `fsid`, `uuid`, `data`, `service`, `id`? (of a destroyed OSD), `db`?, `wal`?, `db_size`?,
    `wal_size`?, `device_class`?, `encrypted`?, `method`? (raw or lvm), `slots`?, `location`?,
    `identities`? `{path: identity}`, `replaces`? (uuid of the destroyed OSD).
    """,
)
prepare = _journalled("prepare", "`create_osd` without starting it.")
activate = _journalled(
    "activate",
    'Start an OSD that is on a local disk: `{"id"}`. `fsid`, `uuid`, `service`, `location`?.',
)
start = _journalled("start", "Start a daemon, and wait until it is ready. `fsid`, `name`.")
stop = _journalled("stop", "Stop a daemon. It stays stopped after a reboot. `fsid`, `name`.")
restart = _journalled("restart", "Restart a daemon. `fsid`, `name`.")
reconfigure = _journalled("reconfigure", "The same as `redeploy`. `fsid`, `name`.")
redeploy = _journalled(
    "redeploy",
    "Rewrite a daemon's configuration, keyring and unit, then restart it. `fsid`, `name`.",
)
remove = _journalled(
    "remove", "Remove a daemon from the cluster and this host. `fsid`, `name`, `last`?, `uuid`?."
)
rotate_key = _journalled(
    "rotate_key",
    """Give a monitor, manager, OSD or MDS a key of the type aes256k, and restart it.

    `fsid`, `name`, `stopped`? (it is stopped, and stays so).
    """,
)
set_service_cipher = _journalled(
    "set_service_cipher",
    "Set auth_service_cipher to aes256k, unless a daemon is older than `version`. `fsid`, `version`.",
)
zap = _journalled(
    "zap",
    """Wipe the OSDs on a device; they must have been destroyed or purged.

    `path`, `uuid`? (only this OSD), `identity`? (of the device, as the report had it).
    """,
)
light = _journalled(
    "light", "Switch a disk's enclosure LED. `path`, `light` (ident or fault), `on`."
)
rescan = _journalled("rescan", 'Scan for new disks: `{"found": [path]}`. No arguments.')
put_module = _journalled(
    "put_module", "Install Calamari's mgr module on this host. `fsid`, `code` `{file: text}`."
)
remove_module = _journalled("remove_module", "Remove the mgr module from this host. `fsid`.")
enable_module = _journalled(
    "enable_module",
    "Enable the mgr module as the backend of `ceph orch`. `fsid`, `link` (sealed for this host).",
)
disable_module = _journalled(
    "disable_module", "Disable the mgr module. `fsid`, `backend` (the previous one, or empty)."
)
erase = _journalled(
    "erase",
    "Remove the data, logs and keyrings of a cluster without daemons. `fsid`, `disks`? (wipe).",
)
give_peer = _journalled(
    "give_peer",
    "Create a peer token for RBD mirroring. `fsid`, `pool`, `mode`, `site`, `public_key`.",
)
take_peer = _journalled(
    "take_peer", "Import the token from `give_peer`. `fsid`, `pool`, `mode`, `site`, `sealed`."
)
revoke_access = _journalled(
    "revoke_access",
    "Delete the cephx user with which another host deployed daemons. `fsid`, `host`.",
)
