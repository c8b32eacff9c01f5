"""KeyWatch: follows the status of minion keys on Salt's event bus."""

from __future__ import annotations

import re
from typing import Any

from calamari_agent.protocol.connections import is_servers_minion

from .event import Severity
from .eventer import Eventer
from .stream import Stream

_STATUS = {
    "pend": "pre",
    "accept": "accepted",
    "reject": "rejected",
    "denied": "denied",
    "delete": "deleted",
}
"""The `act` of `salt/auth` and `salt/key` events, to the key's status."""
_MINION_ID = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,254}")


class KeyWatch:
    """A pending minion retries every few seconds, so only changes are published."""

    def __init__(self, eventer: Eventer, stream: Stream) -> None:
        self._eventer = eventer
        self._stream = stream
        self._known: dict[str, str] = {}
        self._denied: set[str] = set()
        """Minions whose denied key was reported: the accepted and the denied key keep
        alternating."""
        self._seeded = False

    def accepted(self) -> set[str] | None:
        """Return the minions whose keys are accepted, or None before the first list of keys."""
        accepted = {name for name, status in self._known.items() if status == "accepted"}
        return accepted if self._seeded else None

    def on_event(self, data: dict[str, Any]) -> None:
        """An event `salt/auth` or `salt/key`."""
        minion_id, status = data.get("id"), _STATUS.get(str(data.get("act")))
        if status is not None and isinstance(minion_id, str) and _MINION_ID.fullmatch(minion_id):
            self._update(minion_id, status)

    def on_list(self, keys: list[dict[str, Any]]) -> None:
        """Catch up with missed events from the list of all keys. The first list emits nothing."""
        now = {str(key["id"]): str(key["status"]) for key in keys if key["status"] != "denied"}
        if not self._seeded:
            self._known, self._seeded = {**now, **self._known}, True
            return
        for minion_id, status in now.items():
            self._update(minion_id, status)
        for minion_id in self._known.keys() - now.keys():
            self._update(minion_id, "deleted")

    def _update(self, minion_id: str, status: str) -> None:
        if status == "denied":
            self._on_denied(minion_id)
            return
        if self._known.get(minion_id) == status:
            return
        self._denied.discard(minion_id)
        if status != "deleted":
            self._known[minion_id] = status
        elif self._known.pop(minion_id, None) is None:
            return
        self._stream.publish("key", None, {"id": minion_id, "status": status})
        if status == "pre" and not is_servers_minion(minion_id):  # cthulhu accepts its own
            message = f"Key of minion {minion_id} is pending acceptance"
            self._eventer.emit(Severity.INFO, message)

    def _on_denied(self, minion_id: str) -> None:
        if minion_id in self._denied:
            return
        self._denied.add(minion_id)
        self._stream.publish("key", None, {"id": minion_id, "status": "denied"})
        message = f"Minion {minion_id} presented a key that differs from the known one"
        self._eventer.emit(Severity.WARNING, message)
