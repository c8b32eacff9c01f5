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

from ..errors import CalamariError, InUse, listed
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
    found = find(Subject(view, identifier, fresh=True), finders)
    return Found(
        [each for each in found.dependents if each.damaged],
        [each for each in found.unknown if each.damaged],
    )


def require_unused(
    view: ClusterView,
    kind: str,
    identifier: str,
    what: str,
    force: bool = False,
    field: str | None = "force",
    only: Container[str] | None = None,
) -> None:
    """Raises InUse if the object is in use, or if that is not known. `what` begins the message."""
    if force:
        return
    found = damaged(view, kind, identifier, only)
    if found.dependents:
        why = f"{what} is in use by {listed([each.label for each in found.dependents], 8)}"
    elif found.unknown:
        why = f"{what} may be in use, but that is not known: {found.why_unknown}"
    else:
        return
    way = ". Set force to proceed anyway" if field == "force" else ""
    raise InUse(f"{why}. Whatever uses it would lose access{way}", field=field)
