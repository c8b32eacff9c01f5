"""`ceph_daemon.report`: a host's facts, daemons and disks (docs/dev/agent.md)."""

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any

from .. import daemons, programs
from ..protocol import hosts
from ..protocol.problems import AgentError
from ..settings import Settings
from . import (
    blocked_ports,
    digest,
    facts,
    inventory,
    key_rotation,
    kv_store,
    mgr_module,
    packaged,
    packages,
)
from .access import admin_keyring, is_ours
from .host import Host
from .site import Site, all_daemons
from .units import UnitState

Report = dict[str, Any]


def of(host: Host, found: daemons.Found | None = None) -> Report:
    """The current report. `found`: the daemons, if the caller has just queried them."""
    settings = host.settings
    # The server keeps the report with the latest time, so nothing in it may be read before that
    began = time.time()
    disks = inventory.known(settings)
    report: Report = {
        "hostname": settings.hostname,
        "fqdn": settings.fqdn,
        "manage": settings.manage,
        "sent_at": began,
        **facts.addresses(),
        "public_key": _public_key(settings),
        "facts": facts.gather(settings),
        "runs_units_by": host.units.kind,
        "ceph_version": programs.ceph_version(settings),
        "packages": packages.with_debian_names(packages.installed(settings)),
        "clusters": _clusters(host),
        "daemons": _daemons(host, found or daemons.discover(settings)),
        "disks": disks.devices,
        "osd_layouts": disks.layouts,
        "disks_at": disks.at,
        "disks_error": disks.error,
    }
    report["digest"] = hosts.report_digest(report)
    digest.keep(settings, report["digest"])
    return report


def _public_key(settings: Settings) -> str:
    try:
        return (settings.pki_dir / "minion.pub").read_text()
    except OSError:
        return ""


def _clusters(host: Host) -> dict[str, Any]:
    clusters = {}
    for conf in host.confs():
        if conf.fsid is None or conf.fsid in clusters:
            continue
        try:
            access = host.connect(conf.fsid).credentials.client != ""
        except AgentError:
            access = False
        mon_host = conf.options["global"].get("mon_host", "")
        clusters[conf.fsid] = {
            "conf": str(conf.path),
            "mon_host": mon_host,
            "access": access,
            "ours": is_ours(host, conf.fsid, conf.path),
            "mgr_module": mgr_module.digest(host, conf.fsid),
            "admin_keyring": admin_keyring(host, conf.fsid, conf.path),
        }
    return clusters


def _daemons(host: Host, found: daemons.Found) -> list[Report]:
    answering = {
        (service["fsid"], service["type"], service["id"]): service
        for service in found.services.values()
    }
    rows = []
    deployed = all_daemons(host)
    states = host.units.states([daemon.unit for daemon in deployed])
    sites = [Site(host, daemon) for daemon in deployed]
    blocked = blocked_ports.find(host, (ports for site in sites for ports in site.firewall_ports))
    for site in sites:
        service = answering.pop((site.daemon.fsid, site.daemon.type, site.daemon.id), None)
        row = _ours(site, states[site.daemon.unit], service)
        rows.append(
            {**row, "why": row["why"] or blocked_ports.describe(blocked, site.firewall_ports)}
        )
    ours = {(daemon.fsid, daemon.name) for daemon in deployed}
    for fsid in {conf.fsid for conf in host.confs() if conf.fsid}:
        for other, state in packaged.daemons(host, fsid):
            if (fsid, other.name) not in ours:
                service = answering.pop((fsid, other.type, other.id), None)
                row = _packaged(other, state, service)
                rows.append({**row, "key_type": key_rotation.key_type_of(other)})
    rows += [{**_answering(service), "controllable": False} for service in answering.values()]
    rows = [{**row, "kv_store": kv_store.of(host, row)} for row in rows]
    return sorted(rows, key=lambda row: (row["fsid"] or "", row["type"], row["id"]))


def _ours(site: Site, unit: UnitState, service: Report | None) -> Report:
    daemon = site.daemon
    state, version = unit.state, service["version"] if service else None
    if state == "running" and service is None:
        ready, version = site.kind.readiness(site)
        state = "running" if ready else "starting"
    return {
        **_row(daemon.fsid, daemon.type, daemon.id, unit.pid),
        "service": daemon.service or None,
        "ours": True,
        "state": state,
        "version": version,
        "ports": site.ports,
        "address": daemon.address,
        "options": hosts.report_digest(dict(daemon.options)),
        "uuid": daemon.options.get("uuid") if daemon.type == "osd" else None,
        "why": _why(site, unit),
        "key_type": key_rotation.key_type_of(site),
    }


def _packaged(daemon: packaged.PackagedDaemon, unit: UnitState, service: Report | None) -> Report:
    if service is not None:
        # A daemon that responds while its unit is inactive was started by hand
        return {**_answering(service), "uuid": daemon.uuid, "controllable": unit.state == "running"}
    return {
        **_row(daemon.fsid, daemon.type, daemon.id, unit.pid),
        "state": "starting" if unit.state == "running" else unit.state,
        "uuid": daemon.uuid,
        "why": _why(daemon, unit),
    }


def _answering(service: Report) -> Report:
    row = _row(service["fsid"], service["type"], service["id"], service["pid"])
    return {**row, "state": "running", "version": service["version"]}


def _why(daemon: Site | packaged.PackagedDaemon, unit: UnitState) -> str:
    # The last log lines do not explain why a daemon was killed
    has_log = unit.state == "error" and "status" in unit.why
    lines = daemon.last_log_lines().splitlines()[-1:] if has_log else []
    return ": ".join([unit.why, *lines]) if unit.why else ""


def _row(fsid: str | None, kind: str, ident: str, pid: int | None = None) -> Report:
    """The default row: a stopped daemon that Calamari did not deploy."""
    return {
        "fsid": fsid,
        "type": kind,
        "id": ident,
        "service": None,
        "ours": False,
        "controllable": True,
        "state": "stopped",
        "since": _since(pid) if pid else None,
        "version": None,
        "pid": pid,
        "memory": _memory(pid) if pid else None,
        "ports": [],
        "why": "",
        "key_type": None,
    }


def _since(pid: int) -> int | None:
    try:
        return round(programs.started_at(pid))
    except OSError:  # it has just ended
        return None


def _memory(pid: int) -> int | None:
    """Resident memory in bytes."""
    try:
        pages = int(Path(f"/proc/{pid}/statm").read_text().split()[1])
    except (OSError, IndexError):
        return None
    return pages * os.sysconf("SC_PAGE_SIZE")
