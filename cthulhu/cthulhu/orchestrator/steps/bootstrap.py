"""Bootstraps a declared cluster with one monitor and manager, before any other step."""

from __future__ import annotations

from collections.abc import Iterator

from ...aliases import BOOTSTRAP_HOST, BOOTSTRAP_STEP, BOOTSTRAPPED
from ..addresses import address_of, why_no_address
from ..snapshot import ClusterSnapshot
from .access import why_unavailable
from .monitors import mon_address, name_of
from .step import Finding, Wait, on_host


def is_due(snapshot: ClusterSnapshot) -> bool:
    return (
        BOOTSTRAP_HOST in snapshot.cluster.policy
        and BOOTSTRAPPED not in snapshot.cluster.annotations
    )


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    policy, mons = snapshot.cluster.policy, snapshot.service("mon")
    host = snapshot.hosts.get(policy[BOOTSTRAP_HOST])
    if host is None or mons is None:
        yield Wait("mon", "No host can take the first monitor")
    elif why := why_unavailable(host):
        yield Wait("mon", why)
    elif not (address := address_of(snapshot, host, within=mons.spec.networks)):
        yield Wait("mon", why_no_address(host, mons.spec.networks))
    else:
        begun = snapshot.daemon(host.name, f"mon.{name_of(0)}")
        given = {
            "mon": name_of(0),
            "address": begun.address if begun else mon_address(snapshot, host, address),
            "mgr": host.name.partition(".")[0],
            "version": policy.get("version"),
            # Options of the mgr modules are known only once a manager runs
            "settings": {
                who: {name: value for name, value in options.items() if "/" not in name}
                for who, options in policy.get("config", {}).items()
            },
        }
        headline = f"Bootstrapping the cluster {snapshot.name} on {host.name}"
        step = on_host(
            snapshot,
            host,
            "bootstrap",
            given,
            headline,
            key=BOOTSTRAP_STEP,
            about="mon",
            mon_number=0,
        )
        yield step.annotating(BOOTSTRAPPED, host.name)
