"""Register: asks each feature for its unfinished work."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace

from gevent.lock import RLock

from calamari_api.resources.work import SCOPE_OF_KIND, Kind, State

from ..base.hooks import Listeners
from ..errors import NoReply
from ..persistence.store import Store
from ..requests.user_request import UserRequest
from .claims import Claims, Work
from .objects import Objects
from .pauses import Pauses

LOCK_WAIT_SECONDS = 20.0


@dataclass(frozen=True)
class Source:
    """Where one kind of work comes from."""

    kind: Kind
    work: Callable[[str], Iterable[Work]]
    """By fsid. It must neither block nor need contact with the cluster."""
    fsids: Callable[[], Iterable[str]]
    """The clusters that may have such work."""
    loaders: Sequence[Callable[[], None]] = ()
    """They read its records and start nothing, so they also serve while cthulhu is stopped."""
    has_claims: bool = True
    """`Register.claims` reads this source."""


class Register:
    def __init__(self, store: Store) -> None:
        self.on_change = Listeners[[str]]()
        """Claims of this cluster have changed, so waiting work may go on. It must not block."""
        self.on_pause = Listeners[[str]]([self.on_change])
        """The cluster was paused or resumed."""
        self.pauses = Pauses(store, self.on_pause)
        self.sources: list[Source] = []
        self.request_objects: list[Callable[[UserRequest], Objects]] = []
        """Each feature tells what its unfinished requests act on now. It must not block."""
        self._locks: defaultdict[str, RLock] = defaultdict(RLock)

    def load(self) -> None:
        """Read all records of work from the database."""
        self.pauses.load()
        for load in dict.fromkeys(load for source in self.sources for load in source.loaders):
            load()

    def lock(self, fsid: str) -> RLock:
        """Return the lock that is held from a check until its result is stored."""
        return self._locks[fsid]

    @contextmanager
    def checking(self, fsid: str) -> Iterator[None]:
        """Hold the cluster's lock during a check. Raises NoReply if it is not free in time."""
        lock = self.lock(fsid)
        if not lock.acquire(timeout=LOCK_WAIT_SECONDS):
            raise NoReply("Another change is being checked, and the cluster has not answered")
        try:
            yield
        finally:
            lock.release()

    def fsids(self) -> list[str]:
        return sorted({fsid for source in self.sources for fsid in source.fsids()})

    def claims(self, fsid: str) -> Claims:
        sources = [source for source in self.sources if source.has_claims]
        listed = (work for source in sources for work in source.work(fsid))
        # cephadm's maintenance claims nothing, but a wait has to know why its OSDs are down
        return Claims([work for work in listed if work.claims or work.kind is Kind.MAINTENANCE])

    def of(self, fsid: str, hidden: Collection[str] = ()) -> list[Work]:
        """Return all work of a cluster, except for that of the `hidden` scopes."""
        sources = [source for source in self.sources if SCOPE_OF_KIND[source.kind] not in hidden]
        return [self._with_pause(fsid, work) for source in sources for work in source.work(fsid)]

    def _with_pause(self, fsid: str, work: Work) -> Work:
        pause = self.pauses.of(fsid)
        if pause is None or not work.obeys_pause:
            return work
        if pause.after_restore:
            return replace(work, state=State.NEEDS_PERSON, status=str(pause))
        if work.state is State.NEEDS_PERSON:
            return work
        return replace(work, state=State.PAUSED, status=str(pause), progress=None)
