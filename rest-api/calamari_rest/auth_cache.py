"""Caches the owner of each session and token, so that an API call costs no database query.

A change to a user, role, token or session must take effect at once in every worker: the writer
touches a file, and each process checks its mtime before using the cache. Hosts that do not share
the file trust an entry for MAX_AGE seconds.
"""

from __future__ import annotations

import logging
import os
import time
from collections import OrderedDict
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final

from django.conf import settings
from django.contrib.auth.models import Group, User
from django.contrib.sessions.models import Session
from django.db import transaction
from django.db.models.signals import m2m_changed, post_delete, post_save

from .models import ApiToken, CustomRole

logger = logging.getLogger(__name__)

MAX_AGE: Final = 5.0
MAX_ENTRIES: Final = 10_000


class AuthCache:
    """Cleared whenever the stamp file changes."""

    def __init__(self) -> None:
        self._entries: OrderedDict[tuple[str, Any], tuple[float, Any]] = OrderedDict()
        self._stamp: int | None = None

    def get(self, kind: str, key: Any, load: Callable[[], Any]) -> Any:
        """The result of `load`, at most MAX_AGE seconds old. None is not cached."""
        stamp = auth_stamp()
        if stamp != self._stamp:
            self._entries.clear()
            self._stamp = stamp
        now = time.monotonic()
        entry = self._entries.get((kind, key))
        if entry is not None and entry[0] > now:
            return entry[1]
        value = load()
        # A value loaded during a change is used but not cached.
        if value is not None and auth_stamp() == stamp:
            self._entries[kind, key] = (now + MAX_AGE, value)
            if len(self._entries) > MAX_ENTRIES:
                self._entries.popitem(last=False)
        return value

    def clear(self) -> None:
        self._entries.clear()


auth_cache = AuthCache()


def changed(**_: Any) -> None:
    """Signal receiver: invalidate the cache in all processes."""
    auth_cache.clear()
    transaction.on_commit(_touch)


def connect_signals() -> None:
    for model in (User, Group, CustomRole, ApiToken):
        post_save.connect(changed, sender=model)
        post_delete.connect(changed, sender=model)
    m2m_changed.connect(changed, sender=User.groups.through)
    post_delete.connect(changed, sender=Session)


def auth_stamp() -> int | None:
    """Changes whenever a user, role, token or session changes on this host."""
    try:
        return Path(settings.CALAMARI_AUTH_STAMP).stat().st_mtime_ns
    except OSError:
        return None


def _touch() -> None:
    auth_cache.clear()
    path = Path(settings.CALAMARI_AUTH_STAMP)
    try:
        path.touch()
        if os.geteuid() == 0:
            # calamari-ctl runs as root, the web process perhaps not, and both must touch it.
            owner = path.parent.stat()
            os.chown(path, owner.st_uid, owner.st_gid)
    except OSError as error:
        logger.warning("Other processes will see changes to users late: %s", error)
