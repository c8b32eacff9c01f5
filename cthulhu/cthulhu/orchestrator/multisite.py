"""What multi-site RGW needs before an upgrade to a version with the repair of CVE-2026-54330.

Repaired gateways refuse the requests that other zones forward to them, unless an option turns the
repair off (https://ceph.io/en/news/blog/2026/v20-2-4-v19-2-6-combo-released/).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping

import msgspec

from calamari_api.resources.orchestrator import StartUpgrade
from calamari_api.risks import MULTISITE, Risk

from ..cluster import advisories, agent_commands, replies
from ..cluster.config_dump import options_in
from ..cluster.reply_types import Always
from ..cluster.view import ClusterView
from ..errors import CalamariError, StateUnknown, listed
from . import versions
from .snapshot import ClusterSnapshot

CVE = "CVE-2026-54330"
OPTION = advisories.MULTISITE_OPTION


class _Metadata(msgspec.Struct):
    id: str = ""
    zone_name: str = ""
    realm_name: str = ""
    realm_id: str = ""

    @property
    def realm(self) -> str:
        return self.realm_name or self.realm_id


class _Gateway(msgspec.Struct):
    metadata: _Metadata


class _Service(msgspec.Struct):
    daemons: Always[dict[str, _Gateway | str]] = {}
    """The string is a summary."""


class _Services(msgspec.Struct):
    rgw: _Service = msgspec.field(default_factory=_Service)


class _ServiceMap(msgspec.Struct):
    services: _Services


def risks_of(
    view_of: Callable[[], ClusterView], snapshot: ClusterSnapshot, given: StartUpgrade
) -> list[Risk]:
    """Return the risks of an upgrade. Only one that is concerned gets the view, and queries it."""
    if given.override.accepts_kind(MULTISITE) or not _is_concerned(snapshot, given.version):
        return []
    return risks(view_of(), given.version)


def _is_concerned(snapshot: ClusterSnapshot, version: str) -> bool:
    """Whether this upgrade brings the repair to a cluster that has object storage."""
    advisory = next(each for each in advisories.known().advisories if each.id == CVE)
    pools = snapshot.osd_map.pools if snapshot.osd_map else ()
    return (
        any("rgw" in pool.application_metadata for pool in pools)
        and any(map(advisory.repaired_in, versions.running(snapshot)))
        and not advisory.repaired_in(version)
    )


def risks(view: ClusterView, version: str) -> list[Risk]:
    """Queries the cluster. What it cannot find out is a risk too."""
    try:
        why, about = _why_unprepared(view), "realm"
    except CalamariError as error:
        why = f"It is not known whether RGW is part of a multi-site realm ({error.detail})"
        about = "unknown"
    if not why:
        return []
    detail = (
        f"{why}. Ceph {version} refuses the requests that one zone forwards to another, unless "
        f"{OPTION} is true. In each cluster of the realm, run `ceph config set client.rgw {OPTION} "
        "true --force` first, and remove the option when all are upgraded"
    )
    return [Risk.of(MULTISITE, detail, [about])]


def _why_unprepared(view: ClusterView) -> str:
    services, options = view.asker.ask([("service dump", {}), ("config dump", {})], resume=False)
    rgw = replies.read(services, _ServiceMap, "service dump").services.rgw
    gateways = [each.metadata for each in rgw.daemons.values() if isinstance(each, _Gateway)]
    values = {
        row.section: str(row.value)
        for row in options_in(options)
        if row.name == OPTION and not row.mask
    }
    if not gateways:
        if _is_on(values, "client.rgw"):
            return ""
        raise StateUnknown("No gateway runs")
    realms = {
        each.realm
        for each in gateways
        if each.realm and not _is_on(values, f"client.rgw.{each.id}")
    }
    if not realms:
        return ""
    # The agent looks at only one zone
    if len({each.zone_name for each in gateways}) > 1:
        return f"RGW serves several zones, and the realm {listed(sorted(realms), 3)}"
    others = agent_commands.ask(view, "calamari s3 other-zones")
    return f"RGW's realm also has the zones {listed(others, 5)}" if others else ""


def _is_on(values: Mapping[str, str], name: str) -> bool:
    """The most specific section wins: `client.rgw.a`, `client.rgw`, `client`, `global`."""
    while name and name not in values:
        name = name.rpartition(".")[0]
    return values.get(name or "global", "").lower() in ("true", "1")
