"""Starting, pausing, resuming and stopping upgrades, and their status."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.orchestrator import StartUpgrade, UpgradeRow
from calamari_api.risks import NO_MDS, Risk

from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid
from ...persistence.orchestrator import Upgrade
from ...risk_check import RiskCheck
from .. import acceptances, monthly_snapshots, multisite, prerequisites, versions
from ..engine import Engine
from ..snapshot import ClusterSnapshot
from ..steps import upgrade as steps
from ..steps import upgrade_keys
from ..steps.step import UPGRADE
from ..unmanaged_hosts import with_unmanaged
from . import outcome


def row_of(engine: Engine, snapshot: ClusterSnapshot) -> UpgradeRow | None:
    upgrade = snapshot.cluster.upgrade
    if upgrade is None:
        return None
    waiting = engine.reconciler(snapshot.fsid).waiting.of("", UPGRADE)
    left = [daemon.name for _, daemon in steps.chosen(snapshot, upgrade)]
    version = upgrade["version"]
    # A daemon that restarts with its new key reports no version for a moment
    rotates = upgrade_keys.has_begun(snapshot, version) or (
        upgrade_keys.is_asked_for(version) and not steps.outdated(snapshot, version)
    )
    return UpgradeRow(
        version,
        steps.restarted(snapshot, version),
        left,
        bool(upgrade["paused"]),
        upgrade["paused"] or waiting.why,
        waiting.since,
        phase="keys" if rotates else "daemons",
        keys_done=upgrade_keys.rotated(snapshot, version),
        keys_left=[daemon.name for _, daemon in steps.keys_chosen(snapshot, upgrade)],
    )


def check_version(
    engine: Engine, snapshot: ClusterSnapshot, version: str, field: str = "version"
) -> None:
    """Raises Invalid or Conflict unless the cluster may be upgraded to this version."""
    versions.check(snapshot, version, field)
    if others := sorted(
        with_unmanaged(snapshot, engine.hosts.servers).hosts.keys() - snapshot.hosts.keys()
    ):
        raise Conflict(
            f"{', '.join(others[:5])} would not be upgraded: let Calamari manage all hosts first"
        )
    if reasons := prerequisites.unmet(snapshot, version):
        raise Conflict(". ".join(reasons), field=field)


def checked(
    engine: Engine, snapshot: ClusterSnapshot, given: StartUpgrade, field: str = "version"
) -> Upgrade:
    """Return the upgrade, if it is valid and the risks of its version are accepted. `field` names
    the version. Raises Invalid, Conflict."""
    upgrade = _selection(engine, snapshot, given, field)
    require_risks_accepted(engine, snapshot, given, field)
    return upgrade


def require_risks_accepted(
    engine: Engine,
    snapshot: ClusterSnapshot,
    given: StartUpgrade,
    field: str,
    outages: Sequence[Risk] = (),
) -> None:
    """Raise Conflict with all risks at once: those of the version, and the `outages`."""
    check = RiskCheck(given.override)

    def view() -> ClusterView:
        return engine.cluster_of(snapshot.fsid).view

    realm = multisite.risks_of(view, snapshot, given)
    for risk in (*versions.as_risks(snapshot, given.version), *realm):
        check.add(risk, versions.RiskyVersion, field)
    for risk in (*monthly_snapshots.risks_of(view, snapshot, given.version), *outages):
        check.add(risk)
    check.require_accepted()


def risks_of_restarts(engine: Engine, snapshot: ClusterSnapshot, upgrade: Upgrade) -> list[Risk]:
    """Return the risks of the daemons that have no standby. It may query the cluster."""
    daemons = [*steps.chosen(snapshot, upgrade), *steps.keys_chosen(snapshot, upgrade)]
    names = dict.fromkeys(daemon.name for _, daemon in daemons)
    risks = outcome.without_standby(engine, snapshot.fsid, [[name] for name in names])
    # Each file system goes down to one rank first, which makes standbys of its other daemons
    systems = snapshot.mds_map.filesystems if snapshot.mds_map else ()
    frees_mds = any(len(system.mdsmap.in_) > 1 for system in systems)
    return [risk for risk in risks if not (frees_mds and risk.code == NO_MDS)]


def _selection(
    engine: Engine, snapshot: ClusterSnapshot, given: StartUpgrade, field: str
) -> Upgrade:
    """Return what is to be upgraded. `hosts` may name failure domains. Raises Invalid, Conflict."""
    version = given.version
    check_version(engine, snapshot, version, field)
    places = {h.name: {h.name, *h.desired.location.values()} for h in snapshot.hosts.values()}
    for key, names, known in (
        ("types", given.types, set(steps.ORDER)),
        ("hosts", given.hosts, set().union(*places.values())),
        ("services", given.services, {applied.name for applied in snapshot.services}),
    ):
        if wrong := set(names) - known:
            raise Invalid(f"{min(wrong)} is not one of the cluster's {key}", field=key)
    upgrade = Upgrade(
        version=version,
        types=given.types,
        hosts=[host for host, names in places.items() if names & set(given.hosts)],
        services=given.services,
        limit=None,
        paused="",
    )
    chosen = {
        daemon.name: steps.ORDER.index(daemon.type) for _, daemon in steps.chosen(snapshot, upgrade)
    }
    last = max(chosen.values(), default=-1)
    for _, daemon in steps.outdated(snapshot, version):
        if daemon.version and daemon.name not in chosen and steps.ORDER.index(daemon.type) < last:
            raise Invalid(
                f"{daemon.name} has to be upgraded before these:"
                f" the order is {', '.join(steps.ORDER)}",
                field="types",
            )
    return {**upgrade, "limit": given.limit}


def start(engine: Engine, fsid: str, given: StartUpgrade) -> None:
    """Raises Invalid, Conflict."""
    if given.image:
        raise Invalid("Calamari upgrades this cluster from packages, not images", field="image")
    snapshot = engine.snapshot(fsid)
    cluster, upgrade = snapshot.cluster, _selection(engine, snapshot, given, "version")
    if cluster.upgrade is not None and cluster.upgrade["version"] != upgrade["version"]:
        raise Conflict(f"An upgrade to {cluster.upgrade['version']} is in progress: stop it first")
    outages = outcome.certain(risks_of_restarts(engine, snapshot, upgrade))
    require_risks_accepted(engine, snapshot, given, "version", outages)
    cluster.upgrade = upgrade
    acceptances.keep(cluster, UPGRADE, outages)
    cluster.annotations = {
        key: value
        for key, value in cluster.annotations.items()
        if not key.startswith((steps.RESTARTED, upgrade_keys.ROTATED))
    }
    engine.desired.save_cluster(cluster)


def control(engine: Engine, fsid: str, verb: str, user: str) -> None:
    """`pause`, `resume` or `stop`; the step that is in progress goes on. Raises Conflict."""
    cluster = engine.cluster(fsid)
    if cluster.upgrade is None:
        raise Conflict("No upgrade is in progress")
    if verb == "stop":
        cluster.upgrade = None
    elif verb == "pause":
        cluster.upgrade = {**cluster.upgrade, "paused": f"{user} has paused it", "paused_by": user}
    else:
        cluster.upgrade = {**cluster.upgrade, "paused": ""}
        cluster.upgrade.pop("paused_by", None)
        engine.reconciler(fsid).waiting.discard(UPGRADE)
    engine.desired.save_cluster(cluster)
