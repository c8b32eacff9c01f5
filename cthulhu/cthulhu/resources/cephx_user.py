"""cephx users, with their caps and who is connected. No row has a key."""

from __future__ import annotations

from collections import defaultdict
from datetime import UTC, datetime

import gevent

from calamari_api.resources.cephx_user import CephxSession, CephxUserRow
from cthulhu.base.clock import iso
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.cephx import caps, changes, sessions, users
from cthulhu.storage.cephx.protection import protection_of


class CephxUserResource(FetchedResource):
    factory = changes.CephxUserRequestFactory

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        asking = gevent.spawn(sessions.recent, view)
        cached = users.recent(view)
        found = asking.get()
        by_user = defaultdict(list)
        for session in found.known:
            by_user[session.entity].append(CephxSession(session.address, session.host))
        rows = [
            CephxUserRow(
                id=user.entity,
                caps=caps.present(user.caps),
                protected=protection_of(user.entity, cached.value.own),
                key_created=_time(user.key_created),
                pending_key_created=_time(user.pending_created),
                supports_pending_key=cached.value.pending_keys,
                in_use=user.entity in by_user or (None if found.silent else False),
                sessions=by_user.get(user.entity, []),
                key_type=user.key_type,
            )
            for user in sorted(cached.value.users, key=lambda user: user.entity)
        ]
        return Fetched(rows, cached.age)

    def check(self, view: ClusterView, identifier: str) -> None:
        if users.recent(view).value.find(identifier) is None:
            users.current(view).get(identifier)


def _time(seconds: str | None) -> str | None:
    return iso(datetime.fromtimestamp(float(seconds), UTC)) if seconds else None


RESOURCE = CephxUserResource()
