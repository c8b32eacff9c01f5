"""Compares declared storage with the cluster. It changes nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

import gevent

from calamari_api.resources.cluster_spec import PlannedRow
from calamari_api.risks import Risk

from ...cluster.view import ClusterView
from ...errors import CalamariError
from ...requests.plan import Opening, Plan, risks_of
from ..risks import with_raised_risks
from .entry import ACCESS, Entry, parse_key
from .kinds import KINDS, Found, Reading
from .wording import change_of


@dataclass(frozen=True)
class Survey:
    """An object that is in neither mapping does not exist."""

    found: dict[str, Found] = field(default_factory=dict)
    unknown: dict[str, str] = field(default_factory=dict)
    """Key to the reason."""


def survey(view: ClusterView, keys: Iterable[str], timeout: float) -> Survey:
    """All kinds at once, so that a gateway that is down hides only its own objects."""
    asked: dict[str, dict[str, str]] = {}
    for key in keys:
        kind, identifier = parse_key(key)
        asked.setdefault(kind, {})[identifier] = key

    def read(name: str) -> Reading | str:
        try:
            return KINDS[name].read(view, asked[name].keys())
        except CalamariError as error:
            return error.detail

    readers = {name: gevent.spawn(read, name) for name in asked}
    gevent.joinall(list(readers.values()), timeout)
    result = Survey()
    for name, reader in readers.items():
        reply = f"No answer within {timeout:g} s" if reader.value is None else reader.value
        for identifier, key in asked[name].items():
            found = reply if isinstance(reply, str) else reply.get(identifier)
            if isinstance(found, str):
                result.unknown[key] = found
            elif found:
                result.found[key] = found
    return result


@dataclass(frozen=True)
class Difference:
    """Of an object that is known to exist, or known not to."""

    entry: Entry
    found: Found | None

    @property
    def changed(self) -> dict[str, Any]:
        """The declared values that an update would set."""
        fixed = KINDS[self.entry.kind].fixed
        return {name: value for name, value in self._differing().items() if name not in fixed}

    @property
    def conflict(self) -> str:
        """It exists, but differs in what is chosen at creation. So it may be another object than
        the one that is meant, and is not touched."""
        fixed = KINDS[self.entry.kind].fixed
        names = [name for name in self._differing() if name in fixed]
        if not names:
            return ""
        return f"The {self.entry.key} exists, and this cannot be changed: {self._changes(names)}"

    @property
    def is_settled(self) -> bool:
        return self.found is not None and not self._differing()

    def step(self) -> PlannedRow:
        entry, kind = self.entry, KINDS[self.entry.kind]
        if self.found is None:
            verb = "Grant" if entry.kind == ACCESS else "Create"
            step = PlannedRow(f"{verb} {entry.key}", storage=entry.key)
        else:
            impact = kind.impact_of(self.changed, self.found)
            effect = self.conflict or self._changes(self.changed)
            step = PlannedRow(f"Change {entry.key}", impact, effect, storage=entry.key)
        return with_openings(step, self.openings())

    def openings(self) -> list[Opening]:
        if self.found is None:
            return openings_of(self.entry, {}, self.entry.settings)
        return [] if self.conflict else openings_of(self.entry, self.found.settings, self.changed)

    def risks_of_repair(self) -> list[Risk]:
        """Return the risks that the step has if no person has asked for it. It needs no query."""
        kind = KINDS[self.entry.kind]
        return risks_of(self.openings()) or kind.risks_of_repair(
            self.entry, self.changed, self.found
        )

    def only(self, names: Collection[str]) -> Difference:
        settings = {name: it for name, it in self.entry.settings.items() if name in names}
        return Difference(replace(self.entry, settings=settings), self.found)

    def harmless_part(self) -> Difference | None:
        """Return the part that has no `risks_of_repair`, or None if nothing of that differs."""
        if self.found is None:
            return None if self.risks_of_repair() else self
        risky = {name for name in self.changed if self.only([name]).risks_of_repair()}
        # Settings that are sent together would take the risky ones along
        if not risky.isdisjoint(together := KINDS[self.entry.kind].together):
            risky.update(together)
        rest = self.only(self.entry.settings.keys() - risky)
        return None if rest.is_settled or rest.risks_of_repair() else rest

    def drift(self) -> str:
        if self.found is None:
            return f"The {self.entry.key} does not exist"
        changes = self._changes(self._differing())
        return f"The {self.entry.key} differs from the cluster spec: {changes}"

    def plan(self, view: ClusterView) -> Plan | None:
        """Return the plan that the API would make, with all risks that its factory finds. Raises the
        factory's other errors."""
        kind = KINDS[self.entry.kind]

        def planned(accepted: list[str]) -> Plan | None:
            accepting = {"accept_risks": accepted} if accepted else {}
            if self.found is None:
                return kind.create(view, self.entry, accepting)
            together = (name for name in kind.together if name in self.entry.settings)
            held = {name: self.found.settings[name] for name in together}
            return kind.update(view, self.found, held | self.changed | accepting)

        plan, raised = with_raised_risks(planned)
        if plan:
            plan.risks = [*raised, *plan.risks]
        return plan

    def _differing(self) -> dict[str, Any]:
        if self.found is None:
            return {}
        kind, held = KINDS[self.entry.kind], self.found.settings
        return {
            name: value
            for name, value in self.entry.settings.items()
            if not kind.matches(name, value, held.get(name))
        }

    def _changes(self, names: Collection[str]) -> str:
        assert self.found
        held, wanted = self.found.settings, self.entry.settings
        return "; ".join(change_of(name, held.get(name), wanted[name]) for name in names)


def openings_of(entry: Entry, held: Mapping[str, Any], changed: Mapping[str, Any]) -> list[Opening]:
    return KINDS[entry.kind].factory.openings(held, {**entry.creation, **changed})


def with_openings(step: PlannedRow, opens: list[Opening]) -> PlannedRow:
    """Add to the step who gains which access."""
    step.opens_to = list(dict.fromkeys(each.to for each in opens))
    step.effect = ". ".join(filter(None, [*(each.message for each in opens), step.effect]))
    return step
