"""Notifier: the targets, and a courier for each that is enabled."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from uuid import uuid4

from gevent.lock import RLock

from ..errors import NotDelivered, NotFound
from ..events.event import Severity
from ..hooks import Hooks
from ..persistence import notifications as table
from ..persistence.notifications import PROGRESS, SETTINGS, Target
from ..persistence.store import Store
from .delivery import deliver
from .kinds import Settings, checked
from .message import test_message
from .worker import DeliveryWorker

TAKEN = "There is a target of that name already"
DEFAULTS: dict[str, Any] = {"enabled": True, "severity": "WARNING", "lasting": 0, "clusters": []}


class Notifier:
    """Each target has a greenlet of its own: a slow one holds up neither events nor the others."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._couriers: dict[int, DeliveryWorker] = {}
        self._changing = RLock()
        """Two changes at once would leave a courier running that nobody knows."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self.restore)
        hooks.on_events_stored.append(self.wake)

    def restore(self) -> None:
        """Go on where the last process ended."""
        for target in self._store.run(table.load):
            self._add(target)

    def wake(self) -> None:
        """There are new events."""
        for courier in self._couriers.values():
            courier.wake()

    def targets(self) -> Sequence[Target]:
        return [courier.target for _, courier in sorted(self._couriers.items())]

    def get(self, identifier: str) -> Target:
        return self._courier(identifier).target

    def create(self, attributes: dict[str, Any]) -> Target:
        """Raises Invalid, Conflict for a name that is taken."""
        kind = attributes["kind"]
        settings = checked(kind, Settings({}, {}), attributes)
        values = _common(DEFAULTS | attributes) | _kept(settings)
        target = self._store.run_unique(
            TAKEN, table.create, values | {"kind": kind, "series": uuid4().hex}
        )
        self._add(target)
        return target

    def update(self, identifier: str, attributes: dict[str, Any]) -> Target:
        """What waits is told by the new settings, at once. Raises Invalid, Conflict, NotFound."""
        with self._changing:
            courier = self._courier(identifier)
            known = courier.target
            settings = checked(known.kind, Settings(known.settings, known.secrets), attributes)
            courier.stop()
            try:
                changed = self._changed(known, _common(attributes) | _kept(settings))
                self._store.run_unique(TAKEN, table.save, changed, (*SETTINGS, *PROGRESS))
                self._couriers[known.id] = DeliveryWorker(self._store, changed)
            finally:
                self._start(self._couriers[known.id])
            return changed

    def delete(self, identifier: str) -> None:
        with self._changing:
            courier = self._courier(identifier)
            courier.stop()
            del self._couriers[courier.target.id]
            self._store.run(table.delete, courier.target.id)

    def test(self, identifier: str) -> Target:
        """Send a message that says it is a test. Raises NotDelivered with what went wrong."""
        courier = self._courier(identifier)
        target = courier.target
        complaint = deliver(target, test_message(target))
        if complaint:
            raise NotDelivered(complaint)
        courier.retry()
        return target

    def _changed(self, known: Target, values: dict[str, Any]) -> Target:
        names = Target.__dataclass_fields__
        changed = Target(**({name: getattr(known, name) for name in names} | values))
        changed.next_attempt = None
        if changed.enabled and not known.enabled:
            # Nobody wants to hear now what happened while it was off.
            changed.told_until, changed.sending_until = self._store.run(table.newest_event), None
            changed.error, changed.failing_since, changed.attempts = "", None, 0
        return changed

    def _courier(self, identifier: str) -> DeliveryWorker:
        try:
            return self._couriers[int(identifier)]
        except (KeyError, ValueError):
            raise NotFound.of("notification_target", identifier) from None

    def _add(self, target: Target) -> None:
        courier = self._couriers[target.id] = DeliveryWorker(self._store, target)
        self._start(courier)

    def _start(self, courier: DeliveryWorker) -> None:
        if courier.target.enabled:
            courier.start()


def _common(attributes: dict[str, Any]) -> dict[str, Any]:
    values: dict[str, Any] = {
        name: attributes[name] for name in ("name", "enabled", "lasting") if name in attributes
    }
    if "clusters" in attributes:
        values["clusters"] = sorted(set(attributes["clusters"]))
    if "severity" in attributes:
        values["severity"] = int(Severity[attributes["severity"]])
    return values


def _kept(settings: Settings) -> dict[str, Any]:
    return {"settings": settings.public, "secrets": settings.secrets}
