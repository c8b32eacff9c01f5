"""The registry's answer as the API gives it: short, and only with what the caller may read."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence

from calamari_api.resources.used_by import UsedBy
from calamari_api.verdict import Verdict

from ...cluster import full_read
from ...cluster.dependents import FINDERS, Found, Subject, find
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ..cephfs import ranks
from ..cephx import users as cephx_users
from ..rbd import cache as images
from ..s3 import buckets
from ..s3 import users as s3_users
from ..subvolumes import groups
from ..subvolumes import inventory as subvolumes
from ..usage.scopes import SCOPE_OF, visible
from .owners import snapshot_of
from .subjects import pool_of

MAX_DEPENDENTS = 100
"""The most dependents of each kind in a reply."""


class Forbidden(CalamariError):
    status, code, title = 403, "permission_denied", "Forbidden"


def used_by(
    view: ClusterView, kind: str, identifier: str, query: Mapping[str, Sequence[str]]
) -> UsedBy:
    return with_findings(view, kind, identifier, query)[0]


def with_findings(
    view: ClusterView, kind: str, identifier: str, query: Mapping[str, Sequence[str]]
) -> tuple[UsedBy, Found]:
    """Return the reply, and all that was found for it, also what the caller may not read."""
    if kind in FINDERS and not visible([kind], query):
        raise Forbidden(f"This needs the permission to read in the scope {SCOPE_OF[kind]}")
    subject = Subject(view, identifier, full_read.is_asked_for(query))
    if kind not in FINDERS or not _EXISTS[kind](subject):
        raise NotFound.of(kind, identifier)
    kinds = [each for finder in FINDERS[kind] for each in finder.kinds]
    shown = visible(kinds, query)
    found = find(subject, [it for it in FINDERS[kind] if it.guards or it.kinds[0] in shown])
    dependents, counts = [], Counter[str]()
    order = sorted(found.dependents, key=lambda it: (not it.damaged, kinds.index(it.kind), it.name))
    for each in order:
        if each.kind in shown:
            counts[each.kind] += 1
            if counts[each.kind] <= MAX_DEPENDENTS:
                dependents.append(each)
    verdict = _verdict(found)
    reply = UsedBy(
        dependents,
        dict(counts),
        [each for each in found.unknown if each.kind in shown],
        [each for each in kinds if each not in shown],
        not verdict.is_ok,
        verdict,
    )
    return reply, found


def _verdict(found: Found) -> Verdict:
    """It names nothing, because the caller may not be allowed to read every kind."""
    if any(each.damaged for each in found.dependents):
        return Verdict.warning("It is in use")
    if any(each.damaged for each in found.unknown):
        return Verdict.unknown("Not all that could use it can be read")
    return Verdict.ok()


def _has_key(subject: Subject) -> bool:
    uid, _, key = subject.id.partition("/")
    return any(it.access_key == key for it in s3_users.inventory(subject.view).get(uid).keys)


_EXISTS: Mapping[str, Callable[[Subject], object]] = {
    "pool": pool_of,
    "rbd_image": lambda it: it.id in images.readable(it.view, in_background=False).inventory.by_id,
    "rbd_snapshot": snapshot_of,
    "filesystem": lambda it: ranks.named(ranks.mirrored(it.view), it.id),
    "subvolume_group": lambda it: any(row.id == it.id for row in groups.current(it.view)),
    "subvolume": lambda it: subvolumes.one(it.view, it.id),
    "bucket": lambda it: buckets.inventory(it.view).find(it.id),
    "s3_user": lambda it: s3_users.inventory(it.view).find(it.id),
    "s3_key": _has_key,
    "cephx_user": lambda it: cephx_users.recent(it.view).value.find(it.id),
}
"""The answer to a mistyped id must not be that nobody uses it."""
