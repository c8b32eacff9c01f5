"""Runs `ceph orch` calls on the Python interface, within the mgr module's timeout."""

from __future__ import annotations

import errno
import inspect
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import gevent
import msgspec
from django.db import Error as DatabaseError
from gevent.event import AsyncResult

from ..base.clock import now
from ..base.redaction import redacted
from ..errors import CalamariError, DatabaseUnavailable
from ..events.eventer import Eventer, Severity
from ..orchestrator.actions.services import check_types
from ..orchestrator.calamari import CalamariOrchestrator
from ..orchestrator.interface import (
    Completion,
    DeviceLightLoc,
    InventoryFilter,
    OrchestratorError,
    ProgressReference,
    ServiceDescription,
)
from ..orchestrator.interface.completion import raise_if_exception
from ..orchestrator.specs import HostSpec, ServiceSpec
from ..orchestrator.specs.record import plain
from ..orchestrator.times import to_text
from ..persistence import audit
from ..persistence.store import Store

TIMEOUT = 1.3
"""Seconds; the module waits a little longer."""
KEPT = 20.0
"""Seconds for which a late result is kept for a repeat of the same call."""
FOLLOWED = 50
READS = (
    "available",
    "describe_",
    "get_",
    "host_ok",
    "list_",
    "plan",
    "preview_",
    "remove_osds_status",
    "upgrade_available",
    "upgrade_check",
    "upgrade_ls",
    "upgrade_status",
)
CONFIRMATIONS = ("yes_i_really_mean_it", "keep_conf_keyring")
"""Arguments of later releases that ask for what is done anyway."""


def _specs(given: Any) -> Any:
    if isinstance(given, list):
        check_types(given)
        return [_specs(each) for each in given]
    return (HostSpec if given.get("service_type") == "host" else ServiceSpec).from_json(given)


ARGUMENTS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("spec", "specs", "host_spec", "drive_group", "osdspecs"), _specs),
    "host_filter": lambda given: InventoryFilter(given.get("labels"), given.get("hosts")),
    "locations": lambda given: [DeviceLightLoc(*each) for each in given],
}


class Calls:
    """A call that times out keeps running; repeating it returns its result."""

    def __init__(self, api: CalamariOrchestrator, store: Store, eventer: Eventer) -> None:
        self._store = store
        self._eventer = eventer
        self._api = api
        self._late: dict[bytes, AsyncResult[Any]] = {}
        self._followed: deque[ProgressReference] = deque(maxlen=FOLLOWED)
        self._names = {"available", "set_unmanaged", "upgrade_available"}
        self._names |= {name for name, it in api.get_feature_set().items() if it["available"]}

    def answer(self, name: str, given: dict[str, Any]) -> Any:
        """Raises OrchestratorError, CalamariError."""
        key = msgspec.json.encode([name, given])
        outcome = self._late.pop(key, None)
        if outcome is None:
            outcome = AsyncResult()
            gevent.spawn(self._run, name, given, outcome)
        outcome.wait(TIMEOUT)
        if outcome.ready():
            return outcome.get()
        self._late[key] = outcome
        outcome.rawlink(lambda late: gevent.spawn_later(KEPT, self._forget, key, late))
        if given.get("refresh"):
            return self.answer(name, {**given, "refresh": False})
        why = self._api.available()[1] or "A host has not yet answered through salt-master"
        raise OrchestratorError(
            f"{why}. The command may still be carried out or refused: repeat it now for the result",
            -errno.EINPROGRESS,
        )

    def progress(self) -> dict[str, Any]:
        """Progress of the changes that are not effective yet. A failure is reported once."""
        for reference in list(self._followed):
            reference.update()
        open_ones = [each for each in self._followed if not each.effective]
        self._followed = deque((each for each in open_ones if not each.exception), FOLLOWED)
        return {
            "progress": {each.progress_id: [each.message, each.progress] for each in open_ones},
            "failed": {
                each.progress_id: str(each.exception) for each in open_ones if each.exception
            },
        }

    def _forget(self, key: bytes, outcome: AsyncResult[Any]) -> None:
        if self._late.get(key) is outcome:
            del self._late[key]

    def _arguments(self, name: str, given: dict[str, Any]) -> dict[str, Any]:
        if name not in self._names:
            raise OrchestratorError(f"Calamari does not support {name}", -errno.ENOENT)
        known = inspect.signature(getattr(self._api, name)).parameters
        for key, value in given.items():
            if value and key not in known and key not in CONFIRMATIONS:
                raise OrchestratorError(
                    f"Calamari does not support --{key.replace('_', '-')}: leave it out"
                )
        return {
            key: ARGUMENTS[key](value) if key in ARGUMENTS else value
            for key, value in given.items()
            if key in known and value is not None
        }

    def _run(self, name: str, given: dict[str, Any], outcome: AsyncResult[Any]) -> None:
        try:
            if name.startswith(READS) or (name.startswith("apply") and _is_dry_run(given)):
                outcome.set(_json(self._call(name, given)))
                return
            with self._audited(name, given):
                result = self._accepted(name, self._call(name, given))
            outcome.set(result)
        except Exception as error:  # re-raised in the waiting greenlet
            outcome.set_exception(error)

    def _call(self, name: str, given: dict[str, Any]) -> Any:
        arguments = self._arguments(name, given)
        result = getattr(self._api, name)(**arguments)
        return self._finish(result) if isinstance(result, Completion) else result

    @contextmanager
    def _audited(self, name: str, given: dict[str, Any]) -> Iterator[None]:
        """As for the API, the row is written first, and without it nothing is changed."""
        caller, body = self._api.caller, msgspec.json.encode(redacted(given)).decode()
        record = audit.AuditRecord(source=audit.ORCH, method="ORCH", when=now(), user=caller.user)
        record.path = audit.clean(f"{self._api.fsid}/{name}", 1024)
        record.remote_address, record.body = caller.remote, audit.clean(body, audit.MAX_BODY)
        try:
            self._store.run(record.save)
        except DatabaseError as error:
            raise DatabaseUnavailable(
                "The audit trail cannot be written; nothing was changed"
            ) from error
        started = time.monotonic()
        try:
            yield
            record.status = 0
        except Exception as error:
            record.status, record.summary = 1, audit.clean(str(error), audit.MAX_SUMMARY)
            raise
        finally:
            record.duration = round(time.monotonic() - started, 4)
            self._store.later(record.save)

    def _finish(self, completion: Completion[Any]) -> Any:
        completion.advance()
        while not completion.is_finished:
            gevent.sleep(0.02)
            completion.advance()
        result, new = raise_if_exception(completion), completion.progress_reference
        if new is not None:
            others = (each for each in self._followed if each.message != new.message)
            self._followed = deque([*others, new], FOLLOWED)
        return result

    def _accepted(self, name: str, result: Any) -> Any:
        """Emit an event for a change, and warn the caller if it cannot proceed now."""
        api, lines = self._api, result if isinstance(result, list) else [result or name]
        self._eventer.emit(Severity.INFO, f"ceph orch: {'; '.join(lines)}", fsid=api.fsid)
        _, why, more = api.available()
        if why := why or ("The orchestrator is paused" if more["paused"] else ""):
            lines = [*lines, f"The change is pending. {why}"]
        return lines if isinstance(result, list) else "\n".join(lines)


def _is_dry_run(given: dict[str, Any]) -> bool:
    """`--dry-run` calls `apply` or `apply_*` with `preview_only`, which then stores nothing."""
    try:
        specs = _specs(given.get("specs") or [given.get("spec") or {}])
    except CalamariError:
        return False
    return any(isinstance(spec, ServiceSpec) and spec.preview_only for spec in specs)


def _json(result: Any) -> Any:
    if isinstance(result, list):
        return [_json(each) for each in result]
    if isinstance(result, ServiceDescription) and result.deleted:
        return {**result.to_json(), "deleted": to_text(result.deleted)}
    return plain(result)
