"""Completion: an operation under way, and what is to be done with its result."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from enum import Enum
from typing import Any, Generic, TypeVar, cast

from .progress import ProgressReference

T = TypeVar("T")
U = TypeVar("U")


class _State(Enum):
    NEW = "new"
    RUNNING = "running"
    FINISHED = "finished"
    FAILED = "failed"


_NOTHING: Any = object()


class Completion(Generic[T]):
    """A chain of steps, each of which gets the result of the one before.

    ```
    new ──finalize──► running ──after the last step──► finished
                         └─────────── fail ──────────► failed
    ```
    A write that has finished fails all the same when it turns out that it cannot become effective.
    A step that returns a Completion goes on when that one has finished. Nothing ever waits: `advance`
    does what can be done now.

    The result of a write is there as soon as the change is persistent: stored, so that it will
    happen even if everybody crashes now. `progress_reference` tells when it is effective.

    `value` is what the first step begins with; without one, somebody else calls `finalize`.
    """

    def __init__(
        self,
        *,
        value: Any = _NOTHING,
        on_complete: Callable[[Any], Any] | None = None,
        name: str | None = None,
        progress_reference: ProgressReference | None = None,
    ) -> None:
        self.name = name
        self.exception: Exception | None = None
        self.progress_reference = progress_reference
        """None: it only reads."""
        self._state = _State.NEW
        self._value = value
        self._steps = deque([on_complete] if on_complete else [])
        self._awaited: Completion[Any] | None = None
        self._controllers: list[Completion[Any]] = []

    def then(self, on_complete: Callable[[T], U | Completion[U]]) -> Completion[U]:
        """Add a step. This completion now ends with its result."""
        self._steps.append(on_complete)
        if self._state is _State.FINISHED:
            self._go_on(self._value)
        return cast("Completion[U]", self)

    def finalize(self, value: Any = _NOTHING) -> None:
        """Begin the steps with this value. Raises ValueError if they have begun."""
        if self._state is not _State.NEW:
            raise ValueError(f"{self!r} has begun already")
        given = self._value if value is _NOTHING else value
        self._go_on(None if given is _NOTHING else given)

    def advance(self) -> None:
        """Go on as far as that is possible without waiting."""
        if self._awaited is not None:
            self._awaited.advance()
        elif self._state is _State.NEW and self._value is not _NOTHING:
            self.finalize()
        if self.has_result and self.progress_reference is not None:
            self.progress_reference.update()
            if self.progress_reference.exception is not None:
                self._state, self.exception = _State.FAILED, self.progress_reference.exception

    def fail(self, e: Exception) -> None:
        """End everything with this exception. Raises ValueError if it has ended."""
        if self.is_finished:
            raise ValueError(f"{self!r} has ended already") from e
        self._state, self.exception = _State.FAILED, e
        if self.progress_reference is not None:
            self.progress_reference.fail(e)
        for controller in self._controllers:
            controller.fail(e)

    @property
    def result(self) -> T | None:
        """None until there is one; `has_result` tells."""
        return cast(T, self._value) if self.has_result else None

    def result_str(self) -> str:
        """The result in lines of text, or why there is none."""
        if self.exception is not None:
            return str(self.exception)
        lines = self.result if isinstance(self.result, list) else [self.result]
        return "\n".join(str(line) for line in lines if line is not None)

    @property
    def has_result(self) -> bool:
        """For a write: whether it is persistent."""
        return self._state is _State.FINISHED

    @property
    def is_errored(self) -> bool:
        return self.exception is not None

    @property
    def is_finished(self) -> bool:
        return self.has_result or self.is_errored

    @property
    def needs_result(self) -> bool:
        """Whether it is worth waiting."""
        return not self.is_finished

    @property
    def is_effective(self) -> bool:
        """Whether it has really happened."""
        progress = self.progress_reference
        return self.has_result and (progress is None or progress.effective)

    def _go_on(self, value: Any) -> None:
        self._state, self._value, self._awaited = _State.RUNNING, value, None
        while self._steps:
            step = self._steps.popleft()
            try:
                value = step(self._value)
            except Exception as error:
                self.fail(error)
                return
            if isinstance(value, Completion):
                self._follow(value)
                return
            self._value = value
        self._state = _State.FINISHED
        for controller in self._controllers:
            controller._go_on(self._value)
        self._controllers.clear()

    def _follow(self, other: Completion[Any]) -> None:
        """Go on when the other one has finished, with its result."""
        self.progress_reference = self.progress_reference or other.progress_reference
        if other.exception is not None:
            self.fail(other.exception)
        elif other.has_result:
            self._go_on(other.result)
        else:
            self._awaited = other
            other._controllers.append(self)

    def __repr__(self) -> str:
        return f"<Completion {self.name or hex(id(self))}: {self._state.value}>"


def raise_if_exception(completion: Completion[T]) -> T:
    """The result; raises what the operation failed with."""
    if completion.exception is not None:
        raise completion.exception
    return cast(T, completion.result)
