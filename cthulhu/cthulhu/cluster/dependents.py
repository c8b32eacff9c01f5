"""The registry that answers "who uses this", for pages and for the guards of deletions.

An object's dependents mostly belong to features in a layer above its own. So Manager calls
`storage.used_by.finders.register`, which lists the finders here, where every feature can ask them.
Until it has done so, each guard refuses.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Sequence
from typing import NamedTuple

import gevent

from calamari_api.resources.used_by import Dependent, UnknownDependents
from calamari_api.risks import CANNOT_CHECK, IN_USE, OWNED, Risk

from ..errors import CalamariError, InUse, listed
from .osd_map import Pool
from .view import ClusterView

TIMEOUT = 35.0


class Subject(NamedTuple):
    """The object that is asked about."""

    view: ClusterView
    id: str
    fresh: bool
    """Nothing that decides about a deletion may come from a cache."""


Findings = Iterator[Dependent | UnknownDependents]


class Finder(NamedTuple):
    kinds: tuple[str, ...]
    """The kinds of the dependents that it finds."""
    find: Callable[[Subject], Findings]
    """May raise a CalamariError; what it has found until then counts."""
    guards: bool = True
    """False: deletions need not ask it."""


FINDERS: dict[str, Sequence[Finder]] = {}
"""By the kind of the subject."""


class Found(NamedTuple):
    dependents: list[Dependent]
    unknown: list[UnknownDependents]

    def names(self) -> list[str] | None:
        """None: not all are known."""
        return None if self.unknown else [each.label for each in self.dependents]

    @property
    def why_unknown(self) -> str:
        return self.unknown[0].message if self.unknown else ""


def find(subject: Subject, finders: Sequence[Finder]) -> Found:
    """A finder that is slow or fails holds up no other."""
    calls = [gevent.spawn(_findings, finder, subject) for finder in finders]
    found = [each for call in calls for each in call.get()]
    return Found(
        [each for each in found if isinstance(each, Dependent)],
        [each for each in found if isinstance(each, UnknownDependents)],
    )


def _findings(finder: Finder, subject: Subject) -> list[Dependent | UnknownDependents]:
    found: list[Dependent | UnknownDependents] = []

    def collect() -> str | None:
        try:
            found.extend(finder.find(subject))
        except CalamariError as error:
            return error.detail
        return None

    call = gevent.spawn(collect)
    call.join(TIMEOUT)
    why = call.get() if call.ready() else f"No answer in {TIMEOUT:g} s"
    return found + ([] if why is None else [UnknownDependents(finder.kinds[0], why, finder.guards)])


def damaged(
    view: ClusterView, kind: str, identifier: str, only: Container[str] | None = None
) -> Found:
    """What deleting the object would damage outside of it, read now. `only` selects finders by
    their first kind."""
    guards = [it for it in FINDERS.get(kind, ()) if it.guards]
    finders = [it for it in guards if only is None or it.kinds[0] in only]
    if not finders:
        return Found([], [UnknownDependents(kind, f"No check is registered for a {kind}")])
    return damaged_among(find(Subject(view, identifier, fresh=True), finders), kind)


def damaged_among(found: Found, kind: str) -> Found:
    """Return the part of the findings about an object of this kind that guards its deletion."""
    kinds = {each for finder in FINDERS[kind] if finder.guards for each in finder.kinds}
    return Found(
        [each for each in found.dependents if each.damaged and each.kind in kinds],
        [each for each in found.unknown if each.damaged and each.kind in kinds],
    )


def risks_of_deleting(
    view: ClusterView, kind: str, identifier: str, what: str, only: Container[str] | None = None
) -> list[Risk]:
    """That the object is in use, and that not all its users are known. `what` begins the details."""
    return risks_to(damaged(view, kind, identifier, only), identifier, what)


def risks_of_renaming(view: ClusterView, pool: Pool, only: Container[str]) -> list[Risk]:
    """Return the same for a pool's new name. Clones and data pools are found by the id."""
    found = damaged(view, "pool", str(pool.id), only)
    by_name = [each for each in found.dependents if each.kind != "rbd_image"]
    return risks_to(Found(by_name, found.unknown), str(pool.id), f"The name of pool {pool.name}")


def risks_to(found: Found, identifier: str, what: str) -> list[Risk]:
    """Return the risks if the object with these dependents goes."""
    risks = []
    if owners := [*dict.fromkeys(it.label for it in found.dependents if it.kind == "owner")]:
        detail = f"{what} is used for volumes of {listed(owners, 8)}, which would lose them"
        risks.append(Risk.of(OWNED, detail, [f"{identifier} of {owner}" for owner in owners]))
    if labels := [each.label for each in found.dependents if each.kind != "owner"]:
        detail = f"{what} is in use by {listed(labels, 8)}. Whatever uses it would lose access"
        risks.append(Risk.of(IN_USE, detail, [f"{identifier} by {label}" for label in labels]))
    if found.unknown:
        further = " by others too" if labels else ""
        detail = f"{what} may be in use{further}, but that is not known: {found.why_unknown}"
        about = [f"{identifier} by any {each.kind}" for each in found.unknown]
        risks.append(Risk.of(CANNOT_CHECK, detail, about))
    return risks


def require_unused(
    view: ClusterView,
    kind: str,
    identifier: str,
    what: str,
    field: str | None,
    only: Container[str] | None = None,
) -> None:
    """For a change that has no override. Raises InUse."""
    if risks := risks_of_deleting(view, kind, identifier, what, only):
        raise InUse(risks[0].detail, field=field)
