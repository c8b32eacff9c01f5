"""The cephx users of a cluster, as the agent lists them: without keys."""

from __future__ import annotations

import errno
import re

import msgspec

from ...cluster import agent_commands
from ...cluster.command_output import typed
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import AgentFailed, CommandRefused, NotFound

LIST = "calamari cephx ls"
MAX_AGE = 5.0
NEW_NAME = re.compile(r"client\.[A-Za-z0-9_][A-Za-z0-9_.@+-]{0,127}")
"""The names that Calamari accepts for new users."""


class User(msgspec.Struct):
    entity: str
    caps: dict[str, str]
    """Empty for a service without a cap."""
    key_created: str | None
    """Epoch seconds. It identifies the key."""
    pending_created: str | None
    key_type: str | None = None


class Users(msgspec.Struct):
    users: list[User]
    own: list[str]
    pending_keys: bool
    key_types: list[str] | None = None
    """Those that the monitors allow. None: an older agent, which cannot choose a type."""

    def find(self, name: str) -> User | None:
        return next((user for user in self.users if user.entity == name), None)

    def get(self, name: str) -> User:
        if (user := self.find(name)) is None:
            raise NotFound.of("cephx_user", name)
        return user


def recent(view: ClusterView, max_age: float = MAX_AGE) -> Cached[Users]:
    return view.cache(LIST).get(None, lambda: _read(view, resume=True), max_age)


def current(view: ClusterView) -> Users:
    """Read the users now, for planning a change. Raises as `agent_commands.ask`."""
    found: Users = view.cache(LIST).read_now(None, lambda: _read(view, resume=False))
    return found


def _read(view: ClusterView, resume: bool) -> Users:
    try:
        return typed(agent_commands.ask(view, LIST, resume=resume), Users)
    except CommandRefused as error:
        if error.errno == errno.EINVAL:
            raise AgentFailed(
                f"The agent cannot list cephx users ({error.detail}): it may be older than this "
                "server (saltutil.sync_all updates it)"
            ) from error
        raise
