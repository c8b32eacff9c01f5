"""When the minion starts, update the files that an older agent wrote for this host's daemons.

No daemon is restarted: a new command line takes effect at its next start.
"""

from __future__ import annotations

import logging

from ..protocol.problems import AgentError
from ..settings import Settings
from . import durability, lifecycle
from .host import Host
from .site import Site, all_daemons, recall
from .supervised_units import SupervisedUnits
from .systemd_units import SystemdUnits

log = logging.getLogger(__name__)


def run(settings: Settings) -> None:
    """Never raises: a daemon whose files cannot be updated keeps running unchanged."""
    host = Host.of(settings)
    for daemon in all_daemons(host):
        try:
            with host.lock(daemon.unit):
                if (current := recall(host, daemon.fsid, daemon.name)) and current.complete:
                    with Site(host, current) as site:
                        update(site)
        except Exception:  # one daemon's error must not block the others
            log.exception("The files of %s cannot be updated; redeploy it", daemon.unit)
    if isinstance(host.units, SupervisedUnits):
        host.units.keep_running()
    try:
        durability.flush(host)
    except (AgentError, OSError) as error:
        log.warning("The updated files may not be on disk yet: %s", error)


def update(site: Site) -> None:
    lifecycle.define(site)
    if isinstance(site.host.units, SystemdUnits):
        site.host.units.disable_idle(site.kind.package_units)
    if site.kind.is_outdated(site):
        lifecycle.write(site)
