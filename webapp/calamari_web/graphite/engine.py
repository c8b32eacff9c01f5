"""An engine: a process in which graphite-web runs the jobs of one web process, one at a time.

The pool starts `python -m calamari_web.graphite.engine <socket descriptor>`. It exits when the
socket closes, and SIGALRM kills it when a job exceeds its time limit.
"""

from __future__ import annotations

import gc
import logging
import os
import resource
import signal
import socket
import sys
from collections.abc import Callable
from typing import Any

from calamari_web.graphite import optional_cairo, shims, visible, wire

log = logging.getLogger(__name__)

GARBAGE = 20_000
"""Allocations since the last garbage collection that justify another."""


def main() -> None:
    channel = socket.socket(fileno=int(sys.argv[1]))
    # gevent makes its sockets non-blocking, this end of a pair, too.
    channel.setblocking(True)
    for number in (signal.SIGINT, signal.SIGTERM):
        # Ctrl-C reaches the whole group; the web process closes the socket when it is done.
        signal.signal(number, signal.SIG_IGN)
    _start_django()
    from .engine_settings import ENGINE

    answer = _dispatcher()
    resource.setrlimit(resource.RLIMIT_DATA, (ENGINE.memory,) * 2)
    # Garbage collection takes as long as encoding the points, so it runs between jobs.
    gc.freeze()
    gc.disable()
    while (frame := wire.receive(channel)) is not None:
        signal.setitimer(signal.ITIMER_REAL, ENGINE.seconds)
        reply = answer(wire.job_decoder.decode(frame))
        signal.setitimer(signal.ITIMER_REAL, 0)
        wire.send(channel, reply)
        if gc.get_count()[0] > GARBAGE:
            gc.collect()
        if isinstance(reply, wire.Refusal) and reply.last:
            break


def _start_django() -> None:
    logging.basicConfig(
        level=logging.WARNING, format="%(asctime)s %(levelname)s %(name)s: %(message)s"
    )
    os.environ["DJANGO_SETTINGS_MODULE"] = "graphite.settings"
    os.environ["GRAPHITE_SETTINGS_MODULE"] = "calamari_web.graphite.engine_settings"
    shims.install()
    optional_cairo.install()
    import django

    django.setup()
    shims.after_import()
    from calamari_web.graphite import faster

    faster.install()
    visible.install()


def _dispatcher() -> Callable[[wire.Job], wire.Reply]:
    """graphite can be imported only after Django has started."""
    from . import handlers, render
    from .problems import Refused

    by_type: dict[type, Callable[[Any], wire.Reply]] = {
        wire.Render: render.render,
        wire.Find: handlers.find,
        wire.Expand: handlers.expand,
        wire.Index: handlers.index,
        wire.Functions: handlers.functions,
        wire.SeriesOf: handlers.series,
        wire.NodesOf: handlers.nodes_of,
    }

    def answer(job: wire.Job) -> wire.Reply:
        visible.VISIBLE.limit(job.below)
        try:
            return by_type[type(job)](job)
        except Refused as refused:
            return refused.refusal
        except MemoryError:
            detail = "This query needs too much memory: shorten the range or select fewer series"
            return wire.Refusal(400, "too_much", detail, last=True)
        except Exception:  # the edge of the process: the client learns only that it is logged
            log.exception("A metrics job failed: %s", type(job).__name__)
            return wire.Refusal(500, "internal", "An internal error has been logged")

    return answer


if __name__ == "__main__":
    main()
