"""The cephx users of a cluster, as the agent lists them: without keys."""

from __future__ import annotations

import errno
import re
from typing import Any

import msgspec

from ...cluster.command_output import typed
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import AgentFailed, CalamariError, ClusterUnavailable, CommandRefused, NotFound

LIST = "calamari cephx ls"
MAX_AGE = 5.0
NEW_NAME = re.compile(r"client\.[A-Za-z0-9_][A-Za-z0-9_.@+-]{0,127}")
"""Of the users that Calamari creates."""


class MissingCap(CalamariError):
    """`errors` has the `cap` that the agent lacks, and the `command` that adds it."""

    status, code, title = 409, "missing_cap", "The agent lacks a cap"


class User(msgspec.Struct):
    entity: str
    caps: dict[str, str]
    """Empty for a service without a cap."""
    key_created: str | None
    """Epoch seconds. It identifies the key."""
    pending_created: str | None


class Users(msgspec.Struct):
    users: list[User]
    own: list[str]
    pending_keys: bool

    def find(self, name: str) -> User | None:
        return next((user for user in self.users if user.entity == name), None)

    def get(self, name: str) -> User:
        user = self.find(name)
        if user is None:
            raise NotFound.of("cephx_user", name)
        return user


def recent(view: ClusterView, max_age: float = MAX_AGE) -> Cached[Users]:
    return view.cache(LIST).get(None, lambda: typed(ask(view, LIST), Users), max_age)


def current(view: ClusterView) -> Users:
    """For planning a change. Raises ClusterUnavailable instead of returning stale users."""
    cached = recent(view, max_age=0)
    if cached.stale:
        raise ClusterUnavailable(f"The cephx users of {view.name} cannot be read now")
    return cached.value


def ask(view: ClusterView, command: str, **arguments: Any) -> Any:
    """Raises MissingCap, and what `view.ask` raises."""
    try:
        return view.ask([(command, arguments)])[0]
    except CommandRefused as error:
        if isinstance(error.output, dict) and "cap" in error.output:
            facts = {name: [str(value)] for name, value in error.output.items()}
            raise MissingCap(error.detail, errors=facts) from error
        if error.errno == errno.EINVAL and command == LIST:
            raise AgentFailed(
                f"The agent cannot list cephx users ({error.detail}): it may be older than this "
                "server (saltutil.sync_all updates it)"
            ) from error
        raise
