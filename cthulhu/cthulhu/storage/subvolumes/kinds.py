"""The kind of UserRequest of this package, and its plans."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from calamari_agent.protocol.subvolumes import PREFIX

from ...requests.collection import RequestCollection
from ...requests.kind import Kind
from ...requests.plan import Plan
from ...requests.query_expectations import AnswerHas
from ...requests.separate_runner import SeparateRunner
from ...requests.user_request import State
from . import inventory
from .names import NO_GROUP, SubvolumeId


class SubvolumeChange(Kind):
    """Complete when its commands have been executed."""

    name = "subvolumes"


class SubvolumeRunner(SeparateRunner):
    resources = inventory.RESOURCES

    def _move(self, state: State, **changes: Any) -> None:
        if state not in (State.NEW, State.SUBMITTED):
            inventory.touch(self._cluster.view, self.request.plan.commands[0][1]["id"])
        super()._move(state, **changes)


def register(requests: RequestCollection) -> None:
    requests.register(SubvolumeChange(), SubvolumeRunner)


def plan(
    headline: str,
    verb: str,
    place: SubvolumeId,
    arguments: Mapping[str, Any],
    words: Sequence[str],
    proof: Sequence[AnswerHas],
    about: Sequence[str] = (),
) -> Plan:
    """`verb` is the agent's command, and `words` are the equivalent command line."""
    return Plan(
        kind=SubvolumeChange.name,
        headline=headline,
        commands=[(f"{PREFIX} {verb}", {"id": str(place), **arguments, "__words__": list(words)})],
        asks=list(proof),
        about=list(about),
    )


def line(command: str, place: SubvolumeId, *more: object, **options: object) -> list[str]:
    """`ceph fs <command>` about a subvolume. Options that are None or False are left out."""
    words = ["ceph", "fs", *command.split(), place.filesystem, place.name, *map(str, more)]
    options = {"group_name": place.group != NO_GROUP and place.group, **options}
    for name, value in options.items():
        if value is True:
            words.append(f"--{name.replace('_', '-')}")
        elif value is not None and value is not False:
            words += [f"--{name}", str(value)]
    return words


def answers(
    verb: str, place: SubvolumeId, value: Any, present: bool = True, **more: Any
) -> AnswerHas:
    return AnswerHas((f"{PREFIX} {verb}", {"id": str(place), **more}), value, present)
