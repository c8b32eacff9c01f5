"""Completions and error translation for the adapters."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from errno import EAGAIN, EBUSY, EINVAL, ENOENT, EPERM
from typing import Any, Protocol, TypeVar

import gevent

from ...errors import CalamariError, Invalid
from ...requests.caller import Caller
from ...requests.user_request import State
from ..actions.lookup import NotAdded, managed_host
from ..engine import Engine
from ..interface import (
    Completion,
    Orchestrator,
    OrchestratorError,
    OrchestratorValidationError,
    ProgressReference,
)
from ..interface.progress import Manager as CephManager
from ..refusal import how_to_accept
from ..snapshot import ClusterSnapshot, HostState

T = TypeVar("T")

_ERRNO = {403: EPERM, 404: ENOENT, 409: EBUSY, 503: EAGAIN}
"""Status of an error in our API to the code that Ceph's commands return."""


class HasEngine(Protocol):
    """Such as cthulhu's Manager."""

    orchestrator: Engine


class AdapterBase(Orchestrator):
    """For one cluster and one caller. `mgr` receives progress events."""

    def __init__(
        self, manager: HasEngine, fsid: str, caller: Caller, mgr: CephManager | None = None
    ) -> None:
        self.manager = manager
        self._engine = manager.orchestrator
        self.fsid = fsid
        self.caller = caller
        self.mgr = mgr

    def _snapshot(self) -> ClusterSnapshot:
        return self._engine.snapshot(self.fsid)

    def _full_snapshot(self) -> ClusterSnapshot:
        return self._engine.full_snapshot(self.fsid)

    def _host(self, name: str) -> HostState:
        return managed_host(self._engine, self.fsid, name)

    @contextmanager
    def _or_run(self, *words: str) -> Iterator[None]:
        """End a refusal with the command that accepts its risks, since `ceph orch` cannot."""
        try:
            yield
        except CalamariError as error:
            if not error.risks:
                raise
            details = ". ".join(risk.detail.removesuffix(".") for risk in error.risks)
            command = shlex.join(["calamari", *words, "--cluster", self.fsid])
            advice = how_to_accept(command, error.risks)
            advice += ", with the spec in FILE" * ("FILE" in words)
            raise type(error)(
                f"{details}. {advice}", field=error.field, risks=error.risks
            ) from None

    def _read(self, answer: Callable[[], T]) -> Completion[T]:
        return Completion(value=None, on_complete=lambda _: translate_errors(answer))

    def _write(
        self, message: str, change: Callable[[], T], progress: Callable[[], float]
    ) -> Completion[T]:
        """`change` stores the desired state; `progress` returns a fraction from 0 to 1."""
        reference = ProgressReference(message, self.mgr, lambda: self._read(progress))
        return Completion(
            value=None, on_complete=lambda _: translate_errors(change), progress_reference=reference
        )

    def _ask(self, message: str, submit: Callable[[], Sequence[str]], answer: T) -> Completion[T]:
        """`submit` returns the ids of the requests whose progress is followed."""
        requests: list[str] = []

        def change() -> T:
            requests.extend(submit())
            return answer

        return self._write(message, change, lambda: self._share_done(requests))

    def _share_done(self, requests: Sequence[str]) -> float:
        """Raises OrchestratorError if one of them has failed."""
        rows = [self._engine.requests.get(request) for request in requests]
        for row in rows:
            if row.phase in (State.FAILED, State.CANCELLED):
                raise OrchestratorError(f"{row.headline}: {row.error_message}")
        done = sum(row.phase == State.COMPLETE for row in rows)
        return done / len(rows) if rows else 1.0


def translate_errors(answer: Callable[[], T]) -> T:
    """Turns a CalamariError into an OrchestratorError."""
    try:
        return answer()
    except CalamariError as error:
        kind = OrchestratorValidationError if isinstance(error, Invalid) else OrchestratorError
        code = EPERM if isinstance(error, NotAdded) else _ERRNO.get(error.status, EINVAL)
        raise kind(error.detail, errno=-code) from error


def in_background(work: Callable[[], T]) -> Completion[T]:
    """For slow calls: the completion gets its result when `work` returns."""
    completion: Completion[T] = Completion()

    def run() -> None:
        try:
            result = translate_errors(work)
        except Exception as error:  # passed on to the completion
            completion.fail(error)
        else:
            completion.finalize(result)

    gevent.spawn(run)
    return completion


def lines(texts: Sequence[Any]) -> str:
    return "\n".join(str(text) for text in texts)
