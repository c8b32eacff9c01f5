"""The rule about changes of a pool that take access from its clients, or give access to others.

Caps and the settings of clients name a pool by its name, or by the tag of its application.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress

import gevent

from calamari_api.risks import IN_USE, WIDER_ACCESS, Risk

from ...availability.change import Change
from ...cluster import dependents
from ...cluster.osd_map import Pool
from ...cluster.pg_reports import why_figures_are_missing
from ...cluster.space import read_quota_usage
from ...cluster.view import ClusterView
from ...errors import CalamariError, MissingCap, listed
from ..cephx import caps, users

_NAME = r"""("[^"]*"|'[^']*'|[^\s,;=]+)"""
_TAG = re.compile(rf"\btag\s+{_NAME}\s+{_NAME}\s*=\s*{_NAME}")
_ANY = "*", "all"
_BY_NAME = "rbd_image", "rgw", "nfs_export", "smb_share"
"""The finders of what opens a pool by its name. A file system has the ids of its pools."""
_OF_MANAGERS = ".mgr", "device_health_metrics"
"""The pool in which mgr modules keep their databases, since Ceph 17 and before it."""
_Grants = list[tuple[str, str]]
"""Each grant of an OSD cap, after its user."""


def risks_of(change: Change) -> Iterator[Risk]:
    view, keys = change.view, _Keys(change.view)
    for old, new in change.kept_pools:
        if old.name != new.name:
            keys.begin_to_read()
            yield from dependents.risks_of_renaming(view, old, _BY_NAME)
            if old.name in _OF_MANAGERS:
                yield from _lockout(old, ["The manager daemons"], "they open it by its name")
        if old.name != new.name or old.application_metadata.keys() - new.application_metadata:
            with _unless_unused(view, old):
                losing = keys.naming(old) - keys.naming(new)
                yield from _lockout(old, losing, "their caps name it by its name or application")
        if old.name != new.name or new.application_metadata.keys() - old.application_metadata:
            with suppress(MissingCap):  # Ceph itself asks for an application on each pool
                if gaining := sorted(keys.naming(new) - keys.naming(old)):
                    detail = f"The caps of {listed(gaining, 8)} would cover pool {old.name}"
                    yield Risk.of(WIDER_ACCESS, detail, gaining)
    for given in change.arguments_of("osd tier set-overlay"):
        base, cache = (change.before.pool_by_name[given[it]] for it in ("pool", "overlaypool"))
        with _unless_unused(view, base):
            lacking = keys.naming(base) - keys.naming(cache)
            yield from _lockout(base, lacking, f"their caps do not cover the pool {cache.name}")


@contextmanager
def _unless_unused(view: ClusterView, pool: Pool) -> Iterator[None]:
    """Let an empty pool pass although Calamari's key may not read the caps of others."""
    try:
        yield
    except MissingCap:
        used = read_quota_usage(view).get(pool.id)
        if why_figures_are_missing(view, str(pool.id)) or (used and used.num_objects):
            raise


class _Keys:
    """Reads the cephx users once, and only if they are needed."""

    def __init__(self, view: ClusterView) -> None:
        self._view = view
        self._reading: gevent.Greenlet[..., _Grants | CalamariError] | None = None

    def begin_to_read(self) -> gevent.Greenlet[..., _Grants | CalamariError]:
        """Start the reading, so that it can overlap with other queries."""
        if self._reading is None:
            self._reading = gevent.spawn(self._read)
        return self._reading

    def _read(self) -> _Grants | CalamariError:
        try:
            found = users.current(self._view).users
        except CalamariError as error:  # gevent would log it
            return error
        return [
            (it.entity, grant) for it in found for grant in caps.grants_in(it.caps.get("osd", ""))
        ]

    def naming(self, pool: Pool) -> set[str]:
        """Return the users with a grant that selects this pool among others."""
        grants = self.begin_to_read().get()
        if isinstance(grants, CalamariError):
            raise grants
        return {user for user, grant in grants if _selects(grant, pool)}


def _selects(grant: str, pool: Pool) -> bool:
    if pool.name in caps.pools_in(grant):
        return True
    tag = _TAG.search(grant)
    if tag is None:
        return False
    application, key, value = (word.strip("\"'") for word in tag.groups())
    metadata = pool.application_metadata.get(application)
    if metadata is None:
        return False
    values = [it for name, it in metadata.items() if key in (name, *_ANY)]
    return value in values or (value in _ANY and (key in _ANY or bool(values)))


def _lockout(pool: Pool, entities: Iterable[str], why: str) -> Iterator[Risk]:
    if names := sorted(entities):
        detail = f"{listed(names, 8)} would lose access to pool {pool.name}: {why}"
        yield Risk.of(IN_USE, detail, [f"{pool.id} by {name}" for name in names])
