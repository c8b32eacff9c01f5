"""The rows of the object gateway's pools."""

from __future__ import annotations

from calamari_api.breakdown import BreakdownRow

from .subject import Steps, Subject


def rows(subject: Subject) -> list[BreakdownRow]:
    return []


def measure(subject: Subject) -> Steps:
    yield from ()
