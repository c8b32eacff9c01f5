"""Change: a cluster before and after some commands, as the rules of `ChangeGuard` read it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import cached_property

from calamari_api.risks import Risk

from ..cluster.osd_map import OsdMap, Pool
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..requests.plan import Command
from ..unclean.shortage import Places
from .effects import Arguments, relevant
from .map_after import map_after


class Change:
    """`earlier` commands have been accepted, but are not in the map yet. They count as made.

    Each map is derived when a rule first asks for it, which can raise a CalamariError.
    """

    def __init__(
        self, view: ClusterView, commands: Sequence[Command], earlier: Sequence[Command] = ()
    ) -> None:
        self.view, self.commands, self._earlier = view, commands, earlier

    def arguments_of(self, *prefixes: str) -> list[Arguments]:
        """Return the arguments of each command that has one of these prefixes."""
        return [given for prefix, given in self.commands if prefix in prefixes]

    @cached_property
    def edits_map(self) -> bool:
        """Return whether the commands change pools, weights or CRUSH."""
        if not relevant(self.commands) or self.view.sync_objects.peek(SyncType.OSD_MAP) is None:
            return False
        return self._alone is not self.view.osd_map

    @cached_property
    def before(self) -> OsdMap:
        return map_after(self.view, self._earlier)

    @cached_property
    def after(self) -> OsdMap:
        if not self.edits_map:
            return self.before
        if self.before is self.view.osd_map:
            return self._alone
        return map_after(self.view, [*self._earlier, *self.commands])

    @cached_property
    def _alone(self) -> OsdMap:
        return map_after(self.view, self.commands)

    @cached_property
    def places_before(self) -> Places:
        return Places(self.before)

    @cached_property
    def places_after(self) -> Places:
        return Places(self.after)

    @cached_property
    def kept_pools(self) -> list[tuple[Pool, Pool]]:
        """Return each pool that exists before and after, in both states. Without an edit, none."""
        if not self.edits_map:
            return []
        after = self.after.pool_by_id
        return [(pool, after[pool.id]) for pool in self.before.pools if pool.id in after]


Rule = Callable[[Change], Iterable[Risk]]
"""It returns the harm that a change brings about. If it raises a CalamariError, the change is refused
with `cannot_check`. It is asked for every plan, so it must be quick for one that is not its subject."""
