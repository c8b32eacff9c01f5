"""The agent's RGW user, and `radosgw-admin`, which creates it. Its secret stays on this host."""

from __future__ import annotations

import errno
import hashlib
import json
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from .. import cap_fixes, objects, programs
from ..connections import old_client, tell
from ..managing import own_caps
from ..mon_client import MonClient
from ..protocol.problems import CommandError
from ..protocol.s3_protection import AGENT
from ..rbd.program import query
from ..reply_shapes import checked, decoded_json
from .encoding import Decoder
from .endpoints import Endpoint
from .signed import Key
from .sites import Site
from .zone_pools import Pools, fetch

CAP = "allow rwx tag rgw *=*"
LIMIT, PROBE_LIMIT = 15.0, 10
CHANGE_LIMIT = 60.0
"""After a gateway has crashed, each write of radosgw-admin waits 10 s for its acknowledgement."""
MAX_KEYS = 4
"""If new keys do not help, the agent must not add one with every call."""
MAX_USER_BYTES = 65536
_ONLY_READING = ("zone", "zonegroup", "period")
"""For all other commands, radosgw-admin first writes to these pools of the zone:"""
_WRITTEN_AT_START = ("log_pool", "control_pool", "gc_pool")
_PLACES = (*_WRITTEN_AT_START, "user_uid_pool")
PLACES_MAX_AGE = 300.0


class MissingCap(CommandError):
    def __init__(self, client: MonClient) -> None:
        who = client.credentials.client
        fix = cap_fixes.grant(who, client.conf, {"osd": CAP})
        message = f"The key of {who} lacks the cap osd '{CAP}' for radosgw-admin (fix: {fix})"
        super().__init__(errno.EPERM, message)


class PoolFull(CommandError):
    """`radosgw-admin` would wait until the pool takes writes again."""

    def __init__(self, pool: str, consequence: str) -> None:
        self.pool = pool
        super().__init__(
            errno.EHOSTDOWN,
            f"The cluster is full, so {consequence}: that writes to the pool {pool} (fix: free "
            "space elsewhere, add OSDs, or raise the full ratio for a while, as the overview and "
            "`calamari status` offer; if the pool is at its quota, raise that)",
        )


def remembered(client: MonClient) -> tuple[Key | None, str | None]:
    """The key, and the URL of the gateway that answered last."""
    try:
        saved = json.loads(_path(client).read_text())
        return Key(*saved["key"]), saved["url"]
    except (OSError, ValueError, KeyError, TypeError):
        return None, None


def remember(client: MonClient, key: Key, url: str) -> None:
    programs.replace(_path(client), json.dumps({"key": key, "url": url}))


def exists(client: MonClient, endpoint: Endpoint) -> bool:
    """Changes nothing, not even the agent's caps."""
    try:
        return _info(client, endpoint) is not None
    except MissingCap:
        return False
    except PoolFull:
        return bool(stored_keys(client, endpoint))


def stored_keys(client: MonClient, endpoint: Endpoint) -> list[Key]:
    """Read the user's keys from its object in RADOS, which works in a full cluster too."""
    place = places(client, endpoint)["user_uid_pool"]
    with objects.reader_of(client) as read_objects:
        (user,) = fetch(read_objects, [Pools(client).object(place, AGENT, length=MAX_USER_BYTES)])
    return decode_keys(user.data) if user.data else []


def decode_keys(data: bytes) -> list[Key]:
    """Decode the S3 keys of a user's object, which has its id and an `RGWUserInfo`."""
    stored = Decoder(data)
    stored.text()
    info = stored.structure(9)
    info.number("Q")
    # Its first key and secret, display name, address, first Swift name and secret, and id
    for _ in range(7):
        info.text()
    keys = []
    for _ in range(info.number()):
        info.text()
        key = info.structure(2)
        keys.append(Key(key.text(), key.text()))
    return keys


def obtain(client: MonClient, endpoint: Endpoint) -> Key:
    """Call it only while a gateway runs, or `radosgw-admin` creates a zone and its pools."""
    try:
        user = _info(client, endpoint)
    except MissingCap:
        if not client.settings.manage:
            raise
        own_caps.obtain(client, CAP)  # or another job has just done that
        user = _info(client, endpoint)
    if user is None:
        _require_single_site(client, endpoint)
        # Only a system user can act on the buckets of others, whatever their keys and policies
        options = "--display-name=Calamari's agent", "--system"
        try:
            user = _create(client, endpoint, "user", *options)
        except CommandError:
            user = _info(client, endpoint)  # another host was faster
            if user is None:
                raise
    key = None
    if user.get("system") in (True, "true") and not user["suspended"] and _active_keys(user):
        key = _indexed_key(client, endpoint, user)
        if key is None and len(user["keys"]) < MAX_KEYS:
            _require_single_site(client, endpoint)
            user = _create(client, endpoint, "key", "--gen-access-key", "--gen-secret")
            key = _indexed_key(client, endpoint, user)
    if key is None:
        raise CommandError(
            errno.EIO,
            f"The S3 user {AGENT} is suspended, has no key or is no system user (fix: "
            f"radosgw-admin user rm --uid={AGENT}; the agent creates it again)",
        )
    return key


def _create(client: MonClient, endpoint: Endpoint, what: str, *options: str) -> dict[str, Any]:
    """Returns the user as it is afterwards."""
    words = what, "create", f"--uid={AGENT}", *options
    return dict(json.loads(run(client, endpoint, *words, limit=CHANGE_LIMIT)))


def _active_keys(user: dict[str, Any]) -> list[dict[str, str]]:
    return [each for each in user["keys"] if each.get("active", True)]


def _indexed_key(client: MonClient, endpoint: Endpoint, user: dict[str, Any]) -> Key | None:
    """radosgw-admin writes the user, and then the index in which gateways look up an access key.
    If it is killed in between, the user has a key that no gateway will ever accept."""
    for each in _active_keys(user):
        try:
            run(client, endpoint, "user", "info", f"--access-key={each['access_key']}")
            return Key(each["access_key"], each["secret_key"])
        except CommandError as error:
            if "user.init failed" not in error.message:  # The errno differs between releases
                raise
    return None


def run(client: MonClient, endpoint: Endpoint, *words: str, limit: float = LIMIT) -> str:
    """The output, which may have secrets. Raises CommandError, of which PoolFull is one."""
    if words[0] not in _ONLY_READING and (full := Pools(client).full):
        zone = places(client, endpoint)
        for pool in (zone[name].partition(":")[0] for name in _WRITTEN_AT_START):
            if pool in full:
                raise PoolFull(pool, f"`radosgw-admin {' '.join(words[:2])}` cannot run")
    require_osd_caps(client)
    return run_in_zone(client, endpoint.zone_args, *words, limit=limit)


def read_zone(client: MonClient, endpoint: Endpoint) -> dict[str, Any]:
    """Return the zone's configuration, which has a secret key. Raises CommandError."""
    output = run(client, endpoint, "zone", "get").encode()
    zone = checked("zone get", decoded_json("zone get", output), dict.fromkeys(_PLACES, str))
    kept = {"zone": endpoint.zone, "places": {name: zone[name] for name in _PLACES}}
    programs.replace(_path(client, "zone"), json.dumps(kept))
    return dict(zone)


def places(client: MonClient, endpoint: Endpoint) -> dict[str, str]:
    """Return where the zone has its logs, garbage and users. They are remembered for a while,
    because reading them starts two programs."""
    path = _path(client, "zone")
    with suppress(OSError, ValueError, KeyError, TypeError):
        kept, age = json.loads(path.read_text()), time.time() - path.stat().st_mtime
        if tuple(kept["zone"]) == endpoint.zone and 0 <= age < PLACES_MAX_AGE:
            return dict(kept["places"])
    zone = read_zone(client, endpoint)
    return {name: zone[name] for name in _PLACES}


def run_in_zone(
    client: MonClient, zone_args: Sequence[str], *words: str, limit: float = LIMIT
) -> str:
    """Run `radosgw-admin` for a caller that has called `require_osd_caps`. Raises CommandError."""
    options = "--log-file=", "--admin-socket=", *zone_args
    line = ["radosgw-admin", *client.credentials.args(client.conf), *options, *words]
    done = programs.run(client.tools.command(line), limit=limit, dies_with_us=True)
    if not done["status"]:
        return str(done["out"])
    # With too few caps it crashes
    if "Operation not permitted" in done["err"] or "Segmentation fault" in done["err"]:
        raise MissingCap(client)
    told = "; ".join(done["err"].strip().splitlines()[-2:])
    failure = f"radosgw-admin {' '.join(words[:2])} failed: {told}"
    raise CommandError(errno.EIO, old_client.explained(client, failure))


def site_of(client: MonClient, endpoint: Endpoint) -> Site:
    """It needs no RGW user. Raises CommandError."""
    try:
        return Site(endpoint.zone[-1], json.loads(run(client, endpoint, "period", "get")))
    except CommandError as error:
        if f"({errno.ENOENT})" in error.message:  # there is no realm
            return Site(endpoint.zone[-1], None)
        raise


def _require_single_site(client: MonClient, endpoint: Endpoint) -> None:
    """Ceph copies a user and its key to every zone of the realm. Reading a list must not do that."""
    site = site_of(client, endpoint)
    if site.others:
        raise CommandError(
            errno.EHOSTDOWN,
            f"The zone {site.zone} is part of a multi-site realm. Calamari needs a system user, "
            f"whose key would also be valid in {', '.join(site.others)}, so it does not create "
            "one by itself (fix, in the master zone's cluster: radosgw-admin user create "
            f"--rgw-zone={site.master} --uid={AGENT} --display-name=Calamari --system)",
        )


def _info(client: MonClient, endpoint: Endpoint) -> dict[str, Any] | None:
    try:
        return dict(json.loads(run(client, endpoint, "user", "info", f"--uid={AGENT}")))
    except CommandError as error:
        if "no user info saved" in error.message:
            return None
        raise


def require_osd_caps(client: MonClient) -> None:
    """From Ceph 18 on, OSDs ignore a key without OSD caps, and radosgw-admin would wait for ever.
    OSDs that hang look the same, and a gateway answers from its cache meanwhile."""
    try:
        query(client, "rados", ["--pool=.rgw.root", "stat", "default.realm"])
    except CommandError as error:
        is_silent = error.code == errno.ETIMEDOUT
        if error.code == errno.EPERM or (
            is_silent and tell.rejects_key(client, "osd", PROBE_LIMIT)
        ):
            raise MissingCap(client) from None
        if is_silent:
            raise CommandError(errno.EHOSTDOWN, "The OSDs of .rgw.root do not answer") from None


def _path(client: MonClient, kind: str = "s3") -> Path:
    """On the server, the key is kept like the connection's own: not on disk, and deleted with the
    connection. Another cephx key, which may allow less, does not inherit it."""
    if client.settings.connections:
        digest = hashlib.sha256(client.credentials.keyring.read_bytes()).hexdigest()
        return client.conf.path.with_name(f"{kind}-{digest[:16]}.json")
    return client.settings.make_state_dir() / f"{kind}-{client.conf.fsid}.json"
