"""Salt engine: report changes of this host's clusters within a second (docs/dev/agent.md).

Configured as `engines: [{ceph_watch: {}}]`. It runs in its own process beside the minion and sends
events to the master over the minion's bus. `calamari_agent.watch` does the work.
"""

from __future__ import annotations

import importlib
import logging
import os
import sys
import time
from pathlib import Path
from typing import Any

import salt.utils.event

log = logging.getLogger(__name__)


def start() -> None:
    """Run until the minion exits. After an error, start again in ten seconds."""
    parent = os.getppid()
    while os.getppid() == parent:
        try:
            _run(parent)
        except Exception:  # the engine must survive any error
            log.exception("ceph_watch failed; restarting in 10 s")
        _pause(parent, 10.0)


def _run(parent: int) -> None:
    settings = _import_agent("settings").Settings.from_salt(__opts__, __opts__.get("grains"))  # noqa: F821
    watch = _import_agent("connections.supervisor" if settings.connections else "watch")
    with salt.utils.event.get_event("minion", opts=__opts__, listen=False) as bus:  # noqa: F821

        def send(tag: str, payload: dict[str, Any]) -> None:
            if not bus.fire_master(payload, tag, timeout=1000):
                log.warning("The minion's bus did not accept the event %s", tag)

        link = _import_agent("master_link").MasterLink(int(__opts__["publish_port"]))  # noqa: F821

        def should_run() -> bool:
            # With `master_alive_interval` Salt checks this itself. The event makes it reconnect.
            if not __opts__.get("master_alive_interval") and link.is_lost():  # noqa: F821
                bus.fire_event({"master": __opts__["master"]}, "__master_disconnected")  # noqa: F821
            return os.getppid() == parent

        watch.Supervisor(settings, send).run(should_run)


def _import_agent(name: str) -> Any:
    """Import a module of the package in the sibling directory `utils` or `_utils`."""
    here = Path(__file__).resolve().parent.parent
    places = [str(here / name) for name in ("utils", "_utils") if (here / name).is_dir()]
    sys.path[:0] = places
    try:
        return importlib.import_module(f"calamari_agent.{name}")
    finally:
        for place in places:
            sys.path.remove(place)


def _pause(parent: int, seconds: float) -> None:
    until = time.monotonic() + seconds
    while time.monotonic() < until and os.getppid() == parent:
        time.sleep(0.5)
