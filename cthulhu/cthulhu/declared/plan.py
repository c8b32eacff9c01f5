"""The plan of a new version of a cluster spec, and the conditions on which it may be applied."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass
from functools import partial
from hashlib import sha256

import msgspec

from calamari_api.resources.cluster_spec import SECOND_CLUSTER, CallerRights, PlannedRow

from ..errors import CalamariError, Conflict, listed
from ..orchestrator.pending_changes import pending_changes
from ..orchestrator.scheduler import NO_MATCH, matching, schedule
from ..orchestrator.snapshot import ClusterSnapshot
from ..orchestrator.steps import bootstrap
from .storage.plan import StoragePlan

_listed = partial(listed, most=10)


class PlanChanged(Conflict):
    code, title = "plan_changed", "The plan has changed"


class MayNotDelete(CalamariError):
    status, code, title = 403, "may_not_delete", "The role may not delete"


class MayNotDeclare(CalamariError):
    status, code, title = 403, "may_not_declare", "The role may not change this storage"


@dataclass(frozen=True)
class SpecPlan:
    source: str
    """What the caller has submitted, with the cluster's name and the new version. It has no stored
    secret, which could otherwise be guessed from the id."""
    steps: list[PlannedRow]
    removes: list[str]
    """The services, hosts and options that the spec leaves out, such as `service rgw.web`."""
    notes: list[str]
    permissions: Mapping[str, str]
    """As in StoragePlan."""

    @property
    def id(self) -> str:
        return sha256(msgspec.json.encode([self.source, self.steps, self.removes])).hexdigest()[:16]

    def check(self, plan_id: str | None, rights: CallerRights) -> None:
        """Raises MayNotDeclare, MayNotDelete, PlanChanged."""
        for permission in sorted(self.permissions.keys() & set(rights.lacking)):
            scope, _, verb = permission.partition(":")
            raise MayNotDeclare(
                f"The {self.permissions[permission]} needs the permission `{verb}` in the scope"
                f" `{scope}`",
                field="document",
            )
        if self.removes and not rights.may_delete:
            raise MayNotDelete(
                f"This cluster spec removes: {_listed(self.removes)}. That needs the permission"
                " `delete` in the scope `orchestrator`",
                field="document",
            )
        if plan_id not in (None, self.id):
            raise PlanChanged(
                "The cluster spec or its steps differ from that plan, so nothing was applied:"
                " review the new plan",
                field="plan_id",
            )


def plan_of(
    source: str,
    snapshot: ClusterSnapshot,
    target: ClusterSnapshot,
    dropped_hosts: Set[str],
    names: Mapping[str, str],
    storage: StoragePlan,
) -> SpecPlan:
    """`target` is the snapshot with the spec applied; `names` has those of clusters, by fsid."""
    steps = pending_changes(target)
    if bootstrap.is_due(target) and (others := list(_other_clusters(target, names))):
        steps[0].risks = [SECOND_CLUSTER]  # the bootstrap
        steps[0].effect = (
            f"{'. '.join(others)}. This creates another, separate cluster there; to change an"
            " existing one, use its name"
        )
    removes = list(_removed(snapshot, target, dropped_hosts))
    notes = [*_notes(target), *storage.notes]
    return SpecPlan(source, steps + storage.steps, removes, notes, storage.permissions)


def _other_clusters(target: ClusterSnapshot, names: Mapping[str, str]) -> Iterator[str]:
    """Also those that are not bootstrapped yet, and those that Calamari does not manage."""
    hosts: dict[str, list[str]] = {}
    for host in target.hosts.values():
        running = {daemon.fsid for daemon in host.report.daemons} if host.report else set()
        for fsid in {*host.desired.clusters, *running} - {target.fsid, ""}:
            hosts.setdefault(fsid, []).append(host.name)
    for fsid in sorted(hosts):
        yield f"The cluster {names.get(fsid, fsid)} is already on {_listed(hosts[fsid])}"


def _removed(snapshot: ClusterSnapshot, target: ClusterSnapshot, hosts: Set[str]) -> Iterator[str]:
    staying = {applied.name for applied in snapshot.services if not applied.service.deleting}
    for applied in target.services:
        if applied.service.deleting and applied.name in staying:
            yield f"service {applied.name}"
    yield from (f"host {name}" for name in sorted(hosts & snapshot.hosts.keys()))
    kept = target.cluster.policy.get("config", {})
    for who, options in sorted(snapshot.cluster.policy.get("config", {}).items()):
        for name in sorted(options.keys() - kept.get(who, {}).keys()):
            yield f"option {name} of {who}"


def _notes(target: ClusterSnapshot) -> Iterator[str]:
    """Where the steps are not all that the spec asks for."""
    if target.paused:
        yield "The orchestrator is paused: no step starts until it is resumed"
    for applied in (each for each in target.services if each.is_managed):
        if applied.spec.service_type != "osd":
            if why := schedule(target, applied.spec).why:
                yield f"{applied.name}: {why}"
            continue
        hosts = matching(applied.spec.placement, list(target.hosts.values()))
        if not hosts:
            yield f"{applied.name}: {NO_MATCH}"
        if away := [host.name for host in hosts if host.keeps_daemons and not host.takes_daemons]:
            yield (
                f"{applied.name}: Empty disks that match on {_listed(away)} are not in this plan."
                " They are formatted when the host reports and is out of maintenance"
            )
