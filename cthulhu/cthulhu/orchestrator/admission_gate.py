"""Hands out the admission check to one caller at a time for each cluster."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from calamari_api.risks import Override

from ..requests.user_request import UserRequest
from .admission import Admission
from .disruptions import ACCEPTED, interrupted_by
from .reconciler import Reconciler
from .refusal import Refusal
from .safety_checks import Reading
from .snapshot import ClusterSnapshot


@dataclass(frozen=True)
class AdmissionGate:
    reconciler: Callable[[str], Reconciler]
    full_snapshot: Callable[[str], ClusterSnapshot]

    @contextmanager
    def admission(
        self, daemons: Mapping[str, Iterable[str]], asks: bool = True
    ) -> Iterator[dict[str, Admission]]:
        """By fsid: the check, ready to judge the daemons of these names. No other step is admitted
        until the block ends, by which time what it has admitted must be stored. Unless `asks`, the
        clusters are not queried."""
        reconcilers = {fsid: self.reconciler(fsid) for fsid in sorted(daemons)}
        readings = dict.fromkeys(reconcilers, Reading())
        for fsid, reconciler in reconcilers.items() if asks else ():
            if queried := Admission(self.full_snapshot(fsid)).to_query(daemons[fsid]):
                readings[fsid] = reconciler.safety_checks.read(queried)
        with ExitStack() as locks:
            for reconciler in reconcilers.values():
                locks.enter_context(reconciler.passing)
            yield {
                fsid: Admission(reading.into(self.full_snapshot(fsid)))
                for fsid, reading in readings.items()
            }

    def check_again(self, request: UserRequest) -> Refusal | None:
        fsid = request.record.fsid or ""
        with self.admission({fsid: [interrupted_by(request.plan) or ""]}) as checks:
            accepted = tuple(request.plan.note.get(ACCEPTED, ()))
            return checks[fsid].refusal_of(request.plan, Override(accepted=accepted))
