"""What Calamari does on a host that it manages: Ceph's daemons and disks (docs/wire.md, section 3).

A host is managed when its own minion's configuration says `calamari: {manage: true}`. On others every
function but `report` refuses. The work is done by `calamari_agent.managing` in `_utils`.

All but `report` take an object of arguments, and are journalled under `request_key` as
`ceph.rados_commands` is. They answer `{"error", "error_status", "error_code", "problem"?, "results",
"host"}`, where `host` is the report afterwards, and can be repeated: what is done already is no error.
"""

from __future__ import annotations

import importlib
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

__virtualname__ = "ceph_daemon"


def _import_agent() -> Any:
    """The package next to us, as `ceph.py` imports it. Raises ImportError."""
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
    _why_not = ""
except ImportError as _error:
    _agent = None
    _why_not = f"cannot import calamari_agent ({_error}): run saltutil.sync_all on this minion"


def __virtual__() -> Any:
    return __virtualname__ if _agent is not None else (False, _why_not)


def _settings() -> Any:
    return _agent.Settings.from_salt(__opts__, __grains__)  # noqa: F821 (Salt provides them)


def _call(name: str, arguments: Any, request_key: str | None, not_after: float | None) -> Any:
    return _agent.call(_settings(), name, arguments, request_key, not_after)


def report(refresh_disks: bool = False) -> dict[str, Any]:
    """The host, its daemons and disks (docs/wire.md). Changes nothing."""
    found: dict[str, Any] = _agent.get_report(_settings(), refresh_disks)
    return found


def bootstrap(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Make a new cluster: its first monitor and manager, and its keys on this host.

    `fsid`, `mon`, `address` (`[v2:IP:3300,v1:IP:6789]`), `mgr`, `settings`? `{section: {option: value}}`.
    """
    answer: dict[str, Any] = _call("bootstrap", arguments, request_key, not_after)
    return answer


def give_access(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """What another host needs to join: `{"conf", "sealed"}`; only that host can open it.

    `fsid`, `host` (its hostname), `public_key` (of its report).
    """
    answer: dict[str, Any] = _call("give_access", arguments, request_key, not_after)
    return answer


def take_access(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Keep what `give_access` gave. `fsid`, `conf`, `sealed`."""
    answer: dict[str, Any] = _call("take_access", arguments, request_key, not_after)
    return answer


def configure(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Write down where the monitors are now. `fsid`, `mon_host`."""
    answer: dict[str, Any] = _call("configure", arguments, request_key, not_after)
    return answer


def leave(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Forget a cluster of which no daemon is left here. `fsid`."""
    answer: dict[str, Any] = _call("leave", arguments, request_key, not_after)
    return answer


def trial(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Whether a monitor could live here: ports, space, clock, reach.

    `address`, `bytes`, `peers` `[[ip, port]]`, `server_time` (epoch seconds).
    """
    answer: dict[str, Any] = _call("trial", arguments, request_key, not_after)
    return answer


def install(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Install or upgrade packages: `{"packages": {name: version}}`. `types`, `version`?, `or_newer`?."""
    answer: dict[str, Any] = _call("install", arguments, request_key, not_after)
    return answer


def versions(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Which versions of Ceph the package sources offer: `{"versions": [version]}`. No arguments."""
    answer: dict[str, Any] = _call("versions", arguments, request_key, not_after)
    return answer


def create(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Any daemon but an OSD. `fsid`, `type`, `id`, `service`, `address`?, `options`?."""
    answer: dict[str, Any] = _call("create", arguments, request_key, not_after)
    return answer


def create_osd(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """An OSD out of a disk: `{"id"}`. The caller's `uuid` makes it the same OSD each time.

    `fsid`, `uuid`, `data`, `service`, `id`? (of a destroyed OSD), `db`?, `wal`?, `db_size`?,
    `wal_size`?, `device_class`?, `encrypted`?, `method`? (raw or lvm), `slots`?, `location`?,
    `identities`? `{path: identity}`, `replaces`? (uuid of the destroyed OSD).
    """
    answer: dict[str, Any] = _call("create_osd", arguments, request_key, not_after)
    return answer


def prepare(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """`create_osd` without starting it."""
    answer: dict[str, Any] = _call("prepare", arguments, request_key, not_after)
    return answer


def activate(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Start the OSD that a disk of this host holds: `{"id"}`. `fsid`, `uuid`, `service`, `location`?."""
    answer: dict[str, Any] = _call("activate", arguments, request_key, not_after)
    return answer


def start(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Start a daemon, and wait until it answers. `fsid`, `name`."""
    answer: dict[str, Any] = _call("start", arguments, request_key, not_after)
    return answer


def stop(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Stop a daemon. It stays so when the host boots. `fsid`, `name`."""
    answer: dict[str, Any] = _call("stop", arguments, request_key, not_after)
    return answer


def restart(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """End a daemon and start it again. `fsid`, `name`."""
    answer: dict[str, Any] = _call("restart", arguments, request_key, not_after)
    return answer


def reconfigure(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """The same as `redeploy`. `fsid`, `name`."""
    answer: dict[str, Any] = _call("reconfigure", arguments, request_key, not_after)
    return answer


def redeploy(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """A daemon's settings, key and unit anew, then a restart. `fsid`, `name`."""
    answer: dict[str, Any] = _call("redeploy", arguments, request_key, not_after)
    return answer


def remove(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Take a daemon out of the cluster and off this host. `fsid`, `name`, `last`?, `uuid`?."""
    answer: dict[str, Any] = _call("remove", arguments, request_key, not_after)
    return answer


def zap(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Wipe the OSDs on a device that their cluster no longer has.

    `path`, `uuid`? (only this OSD), `identity`? (of the device, as the report had it).
    """
    answer: dict[str, Any] = _call("zap", arguments, request_key, not_after)
    return answer


def light(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Switch a light of a disk's slot. `path`, `light` (ident or fault), `on`."""
    answer: dict[str, Any] = _call("light", arguments, request_key, not_after)
    return answer


def rescan(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Look for new disks: `{"found": [path]}`. No arguments."""
    answer: dict[str, Any] = _call("rescan", arguments, request_key, not_after)
    return answer


def put_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Put Calamari's module of ceph-mgr on this host. `fsid`, `code` `{file: text}`."""
    answer: dict[str, Any] = _call("put_module", arguments, request_key, not_after)
    return answer


def remove_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Take it off this host. `fsid`."""
    answer: dict[str, Any] = _call("remove_module", arguments, request_key, not_after)
    return answer


def enable_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Make it the backend of `ceph orch`. `fsid`, `link` (sealed for this host)."""
    answer: dict[str, Any] = _call("enable_module", arguments, request_key, not_after)
    return answer


def disable_module(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Take it out of the cluster. `fsid`, `backend` (the one of before, or empty)."""
    answer: dict[str, Any] = _call("disable_module", arguments, request_key, not_after)
    return answer


def erase(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Remove all that a cluster without daemons has left here. `fsid`, `disks`? (wipe them)."""
    answer: dict[str, Any] = _call("erase", arguments, request_key, not_after)
    return answer


def give_peer(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Let another cluster mirror a pool. `fsid`, `pool`, `mode`, `site`, `public_key`."""
    answer: dict[str, Any] = _call("give_peer", arguments, request_key, not_after)
    return answer


def take_peer(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Mirror it here. `fsid`, `pool`, `mode`, `site`, `sealed` (of `give_peer`)."""
    answer: dict[str, Any] = _call("take_peer", arguments, request_key, not_after)
    return answer


def revoke_access(
    arguments: Mapping[str, Any], request_key: str | None = None, not_after: float | None = None
) -> dict[str, Any]:
    """Delete the key with which another host made daemons. `fsid`, `host`."""
    answer: dict[str, Any] = _call("revoke_access", arguments, request_key, not_after)
    return answer
