"""What an older agent wrote for this host's daemons is brought up to date when the minion starts.

No daemon is restarted: a new command line takes effect at its next start.
"""

from __future__ import annotations

import logging

from ..settings import Settings
from . import life
from .host import Host
from .own_units import OwnUnits
from .site import Site, all_daemons, recall
from .systemd_units import SystemdUnits

log = logging.getLogger(__name__)


def run(settings: Settings) -> None:
    """Never raises: a daemon whose files cannot be updated goes on as it was."""
    host = Host.of(settings)
    for daemon in all_daemons(host):
        try:
            with host.alone(daemon.unit):
                if (current := recall(host, daemon.fsid, daemon.name)) and current.complete:
                    with Site(host, current) as site:
                        update(site)
        except Exception:  # one daemon's fault must not keep the others from their update
            log.exception("The files of %s cannot be updated; redeploy it", daemon.unit)
    if isinstance(host.units, OwnUnits):
        host.units.keep_running()


def update(site: Site) -> None:
    life.define(site)
    if isinstance(site.host.units, SystemdUnits):
        site.host.units.disable_idle(site.kind.package_units)
    if site.kind.is_outdated(site):
        life.write(site)
