"""Expectations that no map shows: the monitors are asked whether the effect is there."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

import msgspec

Question = tuple[str, dict[str, Any]]
"""A reading mon command."""


class DeviceClassExists(msgspec.Struct, frozen=True, tag="device_class_exists"):
    """There is a device class of that name, or there is none. The OSD map shows only those that an
    OSD has."""

    name: str
    exists: bool

    @property
    def question(self) -> Question:
        return ("osd crush class ls", {})

    def holds(self, answer: Any) -> bool:
        return (self.name in answer) == self.exists


class OptionIs(msgspec.Struct, frozen=True, tag="option"):
    """The configuration database has this value for `name` of `who` (`osd.3`); None: it has none."""

    who: str
    name: str
    value: str | None

    @property
    def question(self) -> Question:
        return ("config dump", {})

    def holds(self, answer: Any) -> bool:
        held = {
            str(row.get("value"))
            for row in answer
            if (row.get("section"), row.get("name"), row.get("mask") or "")
            == (self.who, self.name, "")
        }
        return held == (set() if self.value is None else {self.value})


class ModuleIs(msgspec.Struct, frozen=True, tag="mgr_module"):
    """The map of managers has the module among those that somebody enabled, or has not."""

    name: str
    enabled: bool

    @property
    def question(self) -> Question:
        return ("mgr dump", {})

    def holds(self, answer: Any) -> bool:
        return (self.name in answer.get("modules", [])) == self.enabled


Asked = DeviceClassExists | OptionIs | ModuleIs


def all_told(asked: Sequence[Asked], ask: Callable[[list[Question]], list[Any]]) -> bool:
    """Whether all of it is so, each question being asked once. Raises what `ask` does."""
    questions: list[Question] = []
    for expectation in asked:
        if expectation.question not in questions:
            questions.append(expectation.question)
    if not questions:
        return True
    answers = ask(questions)
    return all(each.holds(answers[questions.index(each.question)]) for each in asked)
