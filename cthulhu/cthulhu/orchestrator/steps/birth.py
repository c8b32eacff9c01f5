"""A declared cluster begins with a monitor and a manager on one host. Nothing else is done before."""

from __future__ import annotations

from collections.abc import Iterator

from ..addresses import address_of, why_no_address
from ..world import World
from .access import why_not_yet
from .monitors import mon_address, name_of
from .step import Finding, Wait, on_host

BORN = "born"


def is_due(world: World) -> bool:
    return "cradle" in world.cluster.policy and BORN not in world.cluster.noted


def steps(world: World) -> Iterator[Finding]:
    policy, mons = world.cluster.policy, world.wish("mon")
    host = world.hosts.get(policy["cradle"])
    if host is None or mons is None:
        yield Wait("mon", "No host can take the first monitor")
    elif why := why_not_yet(host):
        yield Wait("mon", why)
    elif not (address := address_of(world, host, within=mons.spec.networks)):
        yield Wait("mon", why_no_address(host, mons.spec.networks))
    else:
        begun = world.daemon(host.name, f"mon.{name_of(0)}")
        given = {
            "mon": name_of(0),
            "address": begun.address if begun else mon_address(world, host, address),
            "mgr": host.name.partition(".")[0],
            "version": policy.get("version"),
            # Options of the managers' modules are known only once a manager runs
            "settings": {
                who: {name: value for name, value in options.items() if "/" not in name}
                for who, options in policy.get("config", {}).items()
            },
        }
        headline = f"Making the cluster {world.name} on {host.name}"
        step = on_host(
            world, host, "bootstrap", given, headline, key="birth", about="mon", mon_number=0
        )
        yield step.noting(BORN, host.name)
