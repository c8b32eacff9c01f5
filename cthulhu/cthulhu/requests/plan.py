"""Plan: all that a UserRequest needs, as plain data that can be journalled."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import msgspec

from calamari_api.resources.preview import Warned
from calamari_api.risks import WIDER_ACCESS, Risk

from ..cluster.queries import Command as Command
from .expectations import Expectation
from .query_expectations import QueryExpectation

EVERYBODY = "everybody"


class Opening(msgspec.Struct, frozen=True):
    """Access that is a risk: for everybody, as root or administrator, or more than an existing
    object allows. A new object that admits only those it names has none."""

    field: str
    to: str
    """EVERYBODY, or a user or network."""
    message: str
    """A sentence that says who may then do what."""
    about: tuple[str, ...]
    """The object, who gains access and which, as in `Risk.of`."""

    @property
    def risk(self) -> Risk:
        return Risk.of(WIDER_ACCESS, self.message, self.about)


def risks_of(openings: Iterable[Opening]) -> list[Risk]:
    return [opening.risk for opening in openings]


class Plan(msgspec.Struct, kw_only=True):
    """What to execute, and how to verify it.

    - `kind`: the name of a registered `Kind`.
    - `commands`: executed in order on one minion, up to the first failure.
    - `expect`: the effect on the OSD map, checked when the outcome is unknown.
    - `asks`: the same for effects that no map shows, checked by querying the cluster.
    - `repeatable`: the commands are safe to run again if the outcome stays unknown.
    - `note`: extra data for the kind, such as a user's reason.
    - `about`: resource and id of the changed object; only the resource if it has no id yet.
    - `identities`: kind, name and id of objects that the agent checks first (`identities.py`).
    - `risks`: the harm that the planning has found. `ChangeGuard` adds what the commands would do.
    - `warnings`: remarks for previews about what does no harm, such as an uneven number of PGs.
    - `is_routine`: one of very many, so only its failure is an event.
    """

    kind: str
    headline: str
    commands: list[Command]
    expect: list[Expectation] = []
    asks: list[QueryExpectation] = []
    repeatable: bool = True
    note: dict[str, Any] = {}
    about: list[str] = []
    identities: list[tuple[str, str, int | None]] = []
    risks: list[Risk] = []
    warnings: list[Warned] = []
    is_routine: bool = False
