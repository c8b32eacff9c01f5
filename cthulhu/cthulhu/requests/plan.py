"""Plan: everything a UserRequest needs to be carried out, as plain data that can be journalled."""

from __future__ import annotations

from typing import Any

import msgspec

from ..cluster.queries import Command as Command
from .expectations import Expectation
from .query_expectations import Asked


class Warned(msgspec.Struct, frozen=True):
    """What Ceph takes, and operators regret; for people."""

    field: str
    message: str


class Plan(msgspec.Struct, kw_only=True):
    """What to do and how to see that it is done.

    `kind` names the UserRequest class. `commands` are executed in order on one minion and stop
    at the first failure. `expect` describes the effect in terms of the OSD map: it tells
    whether the effect is already there when we cannot know whether the commands were executed.
    `asks` says the same of what no map shows: there the monitors are asked.
    `repeatable` commands may be executed again when neither is known (a scrub, say, does no
    harm twice). `note` is what else the kind wants to know, such as the reason somebody gave.
    `about` names the object that is changed, for people to go there: resource and id, or the
    resource alone when the object is yet to come. `warnings` are for whoever asks beforehand.
    """

    kind: str
    headline: str
    commands: list[Command]
    expect: list[Expectation] = []
    asks: list[Asked] = []
    repeatable: bool = True
    note: dict[str, Any] = {}
    about: list[str] = []
    warnings: list[Warned] = []
