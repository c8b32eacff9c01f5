"""LoadWatch: measures each source in a greenlet of its own, while somebody reads it."""

from __future__ import annotations

import logging
import time
from collections.abc import Mapping, Sequence
from heapq import nlargest

import gevent
from gevent.event import Event

from calamari_api.resources.load import LoadConsumer, LoadRow, LoadSource

from ....base.clock import iso, now
from ....base.hooks import Hooks
from ....cluster.view import ClusterView
from ....errors import CalamariError, CommandRefused, MissingCap
from .fs_clients import FsClients
from .images import Images
from .meter import LoadMeter
from .rados_clients import RadosClients
from .rows import MEASURING, Reading
from .s3_users import S3Users

log = logging.getLogger(__name__)

IN_USE = 30.0
"""Seconds after the last read for which a source is measured."""
FIRST_WAIT = 1.5
"""Seconds that the first reader waits for the sources, most of which know their state by then."""
REFUSED_PAUSE = 60.0
"""Seconds before a source is measured again that the key may not read: Ceph logs each refusal."""
MAX_BUSIEST = 100
METER_OF: Mapping[str, type[LoadMeter]] = {
    "rbd_image": Images,
    "fs_client": FsClients,
    "s3_user": S3Users,
    "rados_client": RadosClients,
}


class _Watched:
    def __init__(self) -> None:
        self.read_at = time.monotonic()
        self.reading = MEASURING
        self.measured_at: str | None = None
        self.has_round = Event()


class LoadWatch:
    def __init__(self) -> None:
        self._watched: dict[tuple[str, str], _Watched] = {}

    def register(self, hooks: Hooks) -> None:
        hooks.on_forget_cluster.append(self._forget)

    def read(self, view: ClusterView, sources: Sequence[str]) -> LoadRow:
        """What is known now; it waits for no cluster."""
        watched, started = {}, []
        for name in sources:
            if (view.fsid, name) not in self._watched:
                new = self._watched[view.fsid, name] = _Watched()
                gevent.spawn(self._run, name, METER_OF[name](view), new)
                started.append(new.has_round)
            watched[name] = self._watched[view.fsid, name]
            watched[name].read_at = time.monotonic()
        if started:
            gevent.wait(started, FIRST_WAIT)
        consumers = [row for it in watched.values() for row in it.reading.consumers]
        return LoadRow(
            [
                LoadSource(
                    name, it.reading.state, it.reading.message, it.reading.fix, it.measured_at
                )
                for name, it in watched.items()
            ],
            sorted(consumers, key=lambda row: (-row.ops, row.id)),
        )

    def _run(self, name: str, meter: LoadMeter, watched: _Watched) -> None:
        key = meter.view.fsid, name
        while self._watched.get(key) is watched:
            if time.monotonic() - watched.read_at > IN_USE:
                del self._watched[key]
                break
            found, pause = _measure(meter)
            watched.reading = Reading(found.state, found.message, _top(found.consumers), found.fix)
            if found.state != "no_answer":
                watched.measured_at = iso(now())
            watched.has_round.set()
            gevent.sleep(pause)
        meter.close()

    def _forget(self, fsid: str) -> None:
        self._watched = {key: it for key, it in self._watched.items() if key[0] != fsid}


def _measure(meter: LoadMeter) -> tuple[Reading, float]:
    """Also returns the seconds until the next round. Without an answer there are no figures: old
    ones must not pass for the present load."""
    try:
        return meter.measure(), meter.pause
    except CalamariError as error:
        is_denied = isinstance(error, CommandRefused) and error.status == 403
        is_refused = is_denied or isinstance(error, MissingCap)
        return Reading("no_answer", str(error)), REFUSED_PAUSE if is_refused else meter.pause
    except Exception:  # the other sources and the next round must go on
        log.exception("Measuring the load failed")
        return Reading("no_answer", "Internal error in cthulhu; see its log"), meter.pause


def _top(consumers: Sequence[LoadConsumer]) -> list[LoadConsumer]:
    busy = [row for row in consumers if row.ops or row.bytes]
    top = nlargest(MAX_BUSIEST, busy, lambda row: row.ops)
    top += nlargest(MAX_BUSIEST, busy, lambda row: row.bytes or 0)
    return list({row.id: row for row in top}.values())
