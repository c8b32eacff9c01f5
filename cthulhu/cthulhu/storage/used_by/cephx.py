"""cephx users and their sessions as dependents."""

from __future__ import annotations

from calamari_api.resources.used_by import Dependent, UnknownDependents

from ...cluster.dependents import Findings, Subject
from ...errors import MissingCap, listed
from ..cephx import caps, sessions, users
from .subjects import pool_of


def users_of_pool(subject: Subject) -> Findings:
    """The users whose caps name the pool. A cap for a pool that is gone does no harm."""
    try:
        pool, found = pool_of(subject), users.recent(subject.view)
    except MissingCap:  # The cap is optional, so do not show its fix on the page of every pool.
        yield UnknownDependents("cephx_user", "The agent may not list cephx users", damaged=False)
        return
    for user in found.value.users:
        if pool.name in caps.pools_in(user.caps.get("osd", "")):
            name = user.entity
            yield Dependent("cephx_user", name, "caps", "cephx_user", name, damaged=False)
    if found.stale:
        yield UnknownDependents("cephx_user", "The users cannot be read now", damaged=False)


def sessions_of_user(subject: Subject) -> Findings:
    found = (sessions.fetch if subject.fresh else sessions.recent)(subject.view)
    for session in found.known:
        if session.entity == subject.id:
            yield Dependent("session", session.address, "key")
    if found.silent:
        monitors = listed([f"mon.{each}" for each in found.silent], 3)
        why = found.lack.message if found.lack else f"no answer from {monitors}"
        yield UnknownDependents("session", why)
