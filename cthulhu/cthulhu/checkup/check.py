"""Check: the declaration of one risk, and how it is run."""

from __future__ import annotations

import logging
import typing
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import islice
from types import NoneType
from typing import Any

from calamari_api import manual
from calamari_api.resources.checkup import CheckRow
from calamari_api.resources.finding import FindingRow
from calamari_api.resources.finding import Fix as Fix
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

log = logging.getLogger(__name__)

ERROR, WARNING, INFO = SEVERITIES = "ERROR", "WARNING", "INFO"
DOCS = "https://docs.ceph.com/en/latest/"
MAX_FINDINGS = 200
"""Findings of one check."""
MAX_COMPARED = 100_000
"""The same when a change is judged. It only ends a plugin's endless loop."""


@dataclass(frozen=True)
class Found:
    """What a check has found. `severity` and `source` replace those of the check."""

    evidence: str
    advice: str
    about: str = ""
    """Tells it from the check's other findings, and must stay the same while the cause does."""
    fix: Fix | None = None
    severity: str = ""
    source: str = ""
    remedy: str = ""
    """A sentence before the advice. Findings that have the same one are shown as one."""
    pools: Sequence[int] = ()
    """The ids of its pools, if it groups several and `about` does not name one."""


@dataclass(frozen=True)
class Unknown:
    """In place of a fact. A check can also yield it for a part that it cannot judge."""

    reason: str
    about: frozenset[str] | None = None
    """The findings that it leaves open, by their `about`. None: any."""


LACKING = Unknown("It needs a running cluster")
Function = Callable[..., Iterable[Found | Unknown]]
Facts = Mapping[type, Any]
"""Each type of `checkup.facts`, and of the maps, to its instance or to Unknown."""


@dataclass(frozen=True)
class Outcome:
    row: CheckRow
    findings: list[FindingRow]
    gaps: Sequence[Unknown]

    def leaves_open(self, about: str) -> bool:
        """Whether a finding that is not among its findings may still hold."""
        return any(gap.about is None or about in gap.about for gap in self.gaps)


@dataclass(frozen=True, eq=False)
class Check:
    """The annotations of `function` are the facts that it needs; `X | None` is one that it can do
    without. It must not block, and it is called again only when one of them has changed."""

    name: str
    severity: str
    title: str
    consequence: str
    source: str
    scope: Scope
    """Whoever reads its findings needs this scope too."""
    function: Function
    guards: bool = True
    """A change is refused if the check would find a new error or warning after it. It is False if
    no finding means blocked I/O, lost data or redundancy, a client without access, or wider access."""

    @cached_property
    def needs(self) -> dict[type, bool]:
        """With whether it is required."""
        hints = typing.get_type_hints(self.function)
        kinds = [typing.get_args(it) or (it,) for name, it in hints.items() if name != "return"]
        return {each[0]: NoneType not in each for each in kinds}

    def run(self, facts: Facts) -> Outcome:
        """Never raises: a plugin's mistake must not end the checkup."""
        arguments = self._arguments(facts)
        if isinstance(arguments, Unknown):
            return self._outcome("not_checked", [arguments], [])
        try:
            yielded = list(islice(self.function(*arguments), MAX_FINDINGS + 1))
            found = [self._row(result) for result in yielded[:MAX_FINDINGS] if _is_found(result)]
            rows = {row.id: row for row in found}
        except Exception as error:
            log.exception("The check %s failed", self.name)
            return self._outcome("not_checked", [Unknown(f"The check failed: {error!r}")], [])
        gaps = [result for result in yielded if isinstance(result, Unknown)]
        gaps += [
            Unknown(fact.gap, getattr(fact, "unread", None))
            for fact in arguments
            if getattr(fact, "gap", "")
        ]
        if len(yielded) > MAX_FINDINGS:
            gaps.append(Unknown(f"Only the first {MAX_FINDINGS} findings are listed"))
        state = "found" if rows else "partly_checked" if gaps else "passed"
        return self._outcome(state, gaps, [*rows.values()])

    def found(self, facts: Facts) -> list[Found]:
        """Return all that it finds, without the limit of `run`. Its own failure counts as a finding."""
        arguments = self._arguments(facts)
        if isinstance(arguments, Unknown):
            return []
        try:
            return [*filter(_is_found, islice(self.function(*arguments), MAX_COMPARED))]
        except Exception:  # a plugin's check may raise anything
            log.exception("The check %s failed", self.name)
            return [
                Found(f"The check {self.name} fails, so it is not known what it would find", "")
            ]

    def _arguments(self, facts: Facts) -> list[Any] | Unknown:
        """Return the arguments of its function, or the first required fact that is not known."""
        given = [facts.get(kind, LACKING) for kind in self.needs]
        for fact, is_required in zip(given, self.needs.values(), strict=True):
            if is_required and isinstance(fact, Unknown):
                return fact
        return [None if isinstance(fact, Unknown) else fact for fact in given]

    def _outcome(self, state: str, gaps: list[Unknown], findings: list[FindingRow]) -> Outcome:
        note = ". ".join(dict.fromkeys(gap.reason for gap in gaps)) or None
        if any(finding.severity == ERROR for finding in findings):
            verdict = Verdict.error(self.title)
        elif findings:
            verdict = Verdict.warning(self.title)
        else:
            verdict = Verdict.unknown(note) if note else Verdict.ok()
        return Outcome(CheckRow(self.name, self.title, state, note, verdict), findings, gaps)

    def _row(self, found: Found) -> FindingRow:
        return FindingRow(
            id=f"{self.name}:{found.about}" if found.about else self.name,
            check=self.name,
            severity=SEVERITIES[SEVERITIES.index(found.severity or self.severity)],
            title=self.title,
            evidence=str(found.evidence),
            consequence=self.consequence,
            advice=f"{found.remedy} {found.advice}".strip(),
            remedy=str(found.remedy) or None,
            source=found.source or self.source,
            fix=found.fix,
            manual=manual.of_check(self.name),
        )


def _is_found(result: Found | Unknown) -> typing.TypeGuard[Found]:
    return not isinstance(result, Unknown)


def check(
    severity: str,
    title: str,
    consequence: str,
    source: str,
    scope: Scope = Scope.HEALTH,
    *,
    guards: bool = True,
) -> Callable[[Function], Check]:
    """Declares a check that has the name of the function."""

    def declare(function: Function) -> Check:
        return Check(
            function.__name__, severity, title, consequence, source, scope, function, guards
        )

    return declare


def by_severity(findings: Iterable[FindingRow]) -> list[FindingRow]:
    return sorted(findings, key=lambda it: (SEVERITIES.index(it.severity), it.id))
