"""ProgressReference: the progress of a change that is stored, but not yet effective."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Protocol
from uuid import uuid4

if TYPE_CHECKING:
    from .completion import Completion


class Manager(Protocol):
    """What can call other modules, as a module of ceph-mgr can."""

    def remote(self, module: str, method: str, /, *args: Any, **kwargs: Any) -> Any:
        """Raises ImportError when there is no such module."""


class ProgressReference:
    """Stands for a write in `ceph progress`, if there is a `mgr` to tell.

    `completion` makes a completion whose result is the progress, from 0 to 1: then everything that was
    asked for runs, or is gone.
    """

    def __init__(
        self,
        message: str,
        mgr: Manager | None = None,
        completion: Callable[[], Completion[float]] | None = None,
    ) -> None:
        self.progress_id = str(uuid4())
        self.message = message
        self.mgr = mgr
        self.completion = completion
        self.exception: Exception | None = None
        """Why it will never be effective"""
        self._progress = 0.0

    @property
    def progress(self) -> float:
        return self._progress

    @progress.setter
    def progress(self, progress: float) -> None:
        if not 0 <= progress <= 1:
            raise ValueError(f"Progress is between 0 and 1, not {progress}")
        self._progress = progress
        if self.effective:
            self._tell("complete", self.progress_id)
        else:
            self._tell(
                "update",
                self.progress_id,
                self.message,
                progress,
                refs=["orchestrator"],
                add_to_ceph_s=True,
            )

    @property
    def effective(self) -> bool:
        return self._progress == 1

    def update(self) -> None:
        """Ask how far it is. Does not wait for the answer."""
        if self.completion is None or self.effective or self.exception is not None:
            return
        asked = self.completion().then(self._set)
        asked.advance()
        if asked.exception is not None:
            self.fail(asked.exception)

    def fail(self, error: Exception) -> None:
        self.exception = error
        self._tell("fail", self.progress_id, str(error))

    def _set(self, progress: float) -> None:
        self.progress = progress

    def _tell(self, method: str, *args: Any, **kwargs: Any) -> None:
        if self.mgr is not None:
            with suppress(ImportError):  # a manager without the module `progress`
                self.mgr.remote("progress", method, *args, **kwargs)

    def __str__(self) -> str:
        return self.message
