"""Completions: steps one after the other, and nobody who waits."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.orchestrator.interface import (
    Completion,
    OrchestratorError,
    ProgressReference,
    raise_if_exception,
)


def test_the_example_of_cephs_documentation_holds() -> None:
    p = Completion(on_complete=lambda x: x * 2).then(on_complete=lambda x: str(x))
    assert p.needs_result
    p.finalize(2)
    assert p.result == "4"


def test_a_step_may_begin_another_operation() -> None:
    inner: Completion[int] = Completion(name="inner")
    outer = Completion(value=1, on_complete=lambda _: inner).then(lambda x: x + 1)
    outer.advance()
    assert outer.needs_result
    inner.finalize(41)
    assert outer.result == 42


def test_the_other_operation_is_taken_further_too() -> None:
    outer = Completion(value=3, on_complete=lambda x: Completion(value=x, on_complete=lambda x: -x))
    outer.advance()
    assert not outer.has_result
    outer.advance()
    assert outer.result == -3


def test_nothing_happens_before_somebody_asks() -> None:
    done: list[int] = []
    completion = Completion(value=1, on_complete=done.append)
    assert done == []
    completion.advance()
    assert done == [1]


def test_an_error_ends_all_of_it() -> None:
    later: list[Any] = []

    def fail(_: Any) -> None:
        raise OrchestratorError("no such host")

    inner = Completion(value=None, on_complete=fail)
    outer = Completion(value=None, on_complete=lambda _: inner).then(later.append)
    outer.advance()
    outer.advance()
    assert outer.is_errored
    assert outer.is_finished
    assert not outer.has_result
    assert outer.result is None
    assert outer.result_str() == "no such host"
    assert later == []
    with pytest.raises(OrchestratorError, match="no such host"):
        raise_if_exception(outer)


def test_what_has_ended_does_not_end_again() -> None:
    completion: Completion[int] = Completion()
    completion.finalize(1)
    with pytest.raises(ValueError, match="has ended already"):
        completion.fail(OrchestratorError("late"))
    with pytest.raises(ValueError, match="has begun already"):
        completion.finalize(2)
    assert completion.then(lambda x: x + 1).result == 2


@pytest.mark.parametrize(("value", "text"), [(None, ""), (3, "3"), (["a", "b"], "a\nb")])
def test_a_result_is_told_in_lines(value: Any, text: str) -> None:
    completion: Completion[Any] = Completion(value=value)
    completion.advance()
    assert completion.result_str() == text


class Told:
    """A manager that remembers what the module `progress` was told."""

    def __init__(self) -> None:
        self.calls: list[tuple[str, ...]] = []

    def remote(self, module: str, method: str, /, *args: Any, **kwargs: Any) -> None:
        assert module == "progress"
        self.calls.append((method, *args[1:]))


def test_a_write_is_persistent_before_it_is_effective() -> None:
    running, told = [0.0], Told()
    progress = ProgressReference(
        "Adding a monitor", told, lambda: Completion(value=None, on_complete=lambda _: running[0])
    )
    write = Completion(value=None, on_complete=lambda _: "Scheduled", progress_reference=progress)
    write.advance()
    assert write.has_result
    assert not write.is_effective
    running[0] = 1
    write.advance()
    assert write.is_effective
    write.advance()
    assert told.calls == [("update", "Adding a monitor", 0.0), ("complete",)]
    assert str(write.progress_reference) == "Adding a monitor"


def test_a_write_that_fails_says_so_in_the_progress() -> None:
    told = Told()
    write: Completion[str] = Completion(progress_reference=ProgressReference("Adding", told))
    write.fail(OrchestratorError("no disk"))
    assert told.calls == [("fail", "no disk")]
