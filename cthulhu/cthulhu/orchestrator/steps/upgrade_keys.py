"""The last phase of an upgrade to a version that has the key type aes256k (CVE-2025-30156).

When all daemons run that version, each gets a new key and one more restart. Then service tickets
get the new cipher. The keys of clients stay, and so does the type of new keys: older clients could
not read them.
"""

from __future__ import annotations

from dataclasses import replace

from calamari_agent.protocol.connections import has_new_cephx

from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState
from ..versions import numbers
from .access import why_unavailable
from .interruptions import key_of
from .step import BEGUN, UPGRADE, Finding, Step, Wait, on_host

KINDS = ("mon", "mgr", "osd", "mds")
NEW_TYPE = "aes256k"
OLD_KEYS, OLD_TICKETS = "AUTH_INSECURE_SERVICE_KEY_TYPE", "AUTH_INSECURE_SERVICE_TICKETS"
"""Health errors from the restart of the monitors until the end of this phase."""
ROTATED = "rotated "
"""Annotation of each daemon, with the version: its host may be unable to report the key's type."""
STOPPED = " stopped"
"""Suffix of that version for a daemon that was stopped, and so was not restarted."""
CIPHER = ROTATED + "service cipher"


def is_asked_for(version: str) -> bool:
    return has_new_cephx(numbers(version))


def is_due(snapshot: ClusterSnapshot, daemon: DaemonReport, version: str) -> bool:
    return (
        daemon.type in KINDS
        and daemon.key_type != NEW_TYPE
        and snapshot.cluster.annotations.get(ROTATED + daemon.name)
        not in (version, version + STOPPED)
    )


def has_begun(snapshot: ClusterSnapshot, version: str) -> bool:
    return any(
        key.startswith(ROTATED) and to.split()[0] == version
        for key, to in snapshot.cluster.annotations.items()
    )


def rotated(snapshot: ClusterSnapshot, version: str) -> int:
    return sum(
        key.startswith(ROTATED) and key != CIPHER and to in (version, version + STOPPED)
        for key, to in snapshot.cluster.annotations.items()
    )


def rotate(snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport, version: str) -> Step:
    name, stopped = daemon.name, daemon.state == "stopped"
    step = on_host(
        snapshot,
        host,
        "rotate_key",
        {"name": name, "stopped": stopped},
        f"Rotating the key of {name} on {host.name}",
        key=key_of(daemon),
        about=UPGRADE,
        resource="orchestrator",
    )
    if stopped:
        return step.annotating(ROTATED + name, version + STOPPED)
    step = replace(step, annotate_first=(ROTATED + name, version + BEGUN))
    return step.annotating(ROTATED + name, version)


def has_old_tickets(snapshot: ClusterSnapshot, version: str) -> bool:
    """A muted check is listed, too."""
    return (
        is_asked_for(version)
        and snapshot.cluster.annotations.get(CIPHER) != version
        and (snapshot.health is None or OLD_TICKETS in snapshot.health.checks)
    )


def set_cipher(snapshot: ClusterSnapshot, version: str) -> Finding:
    for host in snapshot.hosts.values():
        if not why_unavailable(host) and host.has_access(snapshot.fsid):
            return on_host(
                snapshot,
                host,
                "set_service_cipher",
                {"version": version},
                f"Setting auth_service_cipher to {NEW_TYPE}",
                key=f"{UPGRADE} cipher",
                about=UPGRADE,
                resource="orchestrator",
            ).annotating(CIPHER, version)
    return Wait(UPGRADE, "No managed host of this cluster reports")
