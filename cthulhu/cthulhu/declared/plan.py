"""The plan of a new version of a cluster spec, and the conditions on which it may be applied."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass
from functools import partial
from hashlib import sha256

import msgspec

from calamari_api.resources.cluster_spec import Application, CallerRights, PlannedRow
from calamari_api.risks import SECOND_CLUSTER, Override, Risk

from ..errors import CalamariError, Conflict, listed
from ..orchestrator.pending_changes import pending_changes
from ..orchestrator.scheduler import NO_MATCH, matching, schedule
from ..orchestrator.snapshot import ClusterSnapshot
from ..orchestrator.steps import bootstrap
from ..risk_check import require_accepted
from .document import Document
from .replicas import with_coming_osds
from .risks import added_risks, distinct, entries_for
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
    storage: StoragePlan
    on_hosts: Sequence[PlannedRow] = ()
    """The steps of the orchestrator."""
    risks_on_hosts: Sequence[Risk] = ()
    removes: Sequence[str] = ()
    """The services, hosts and options that the spec leaves out, such as `service rgw.web`."""
    notes: Sequence[str] = ()

    @property
    def steps(self) -> list[PlannedRow]:
        return [*self.on_hosts, *self.storage.marked_steps()]

    @property
    def risks(self) -> list[Risk]:
        of_storage = (risk for risks in self.storage.risks.values() for risk in risks)
        return distinct([*self.risks_on_hosts, *of_storage])

    @property
    def id(self) -> str:
        """It leaves out the risks' details, which can have figures such as a pool's usage."""
        parts = [self.source, self.steps, self.removes, entries_for(self.risks)]
        return sha256(msgspec.json.encode(parts)).hexdigest()[:16]

    def admit(self, given: Application) -> Override:
        """Return what the call accepts, with the risks of the plan. Raises PlanChanged, Conflict with
        the risks, and as `check_rights`."""
        self.check_rights(given)
        if not given.plan_id:
            require_accepted(given.override, self.risks)
        elif given.plan_id != self.id:
            raise PlanChanged(
                "The cluster spec, its steps or their risks differ from that plan, so nothing was"
                " applied: review the new plan",
                field="plan_id",
            )
        return Override(accepted=(*given.accept_risks, *entries_for(self.risks)))

    def check_rights(self, rights: CallerRights | Application) -> None:
        """Raises MayNotDeclare, MayNotDelete."""
        permissions = self.storage.permissions
        for permission in sorted(permissions.keys() & set(rights.lacking)):
            scope, _, verb = permission.partition(":")
            raise MayNotDeclare(
                f"The {permissions[permission]} needs the permission `{verb}` in the scope"
                f" `{scope}`",
                field="document",
            )
        if self.removes and not rights.may_delete:
            raise MayNotDelete(
                f"This cluster spec removes: {_listed(self.removes)}. That needs the permission"
                " `delete` in the scope `orchestrator`",
                field="document",
            )


def plan_of(
    source: str,
    snapshot: ClusterSnapshot,
    target: ClusterSnapshot,
    document: Document,
    dropped_hosts: Set[str],
    names: Mapping[str, str],
    storage: StoragePlan,
    judged: Sequence[Risk],
) -> SpecPlan:
    """`target` is the snapshot with the spec applied; `names` has those of clusters, by fsid.
    `judged` are the risks that the orchestrator's checks have found."""
    steps = pending_changes(target)
    is_begun = bootstrap.is_due(snapshot)
    if bootstrap.is_due(target) and (others := list(_other_clusters(target, names))):
        steps[0].risks = [] if is_begun else [SECOND_CLUSTER]  # the bootstrap
        steps[0].effect = (
            f"{'. '.join(others)}. This creates another, separate cluster there; to change an"
            " existing one, use its name"
        )
    of_replicas, storage = with_coming_osds(target, steps, document, storage)
    risks = [*added_risks(snapshot, steps), *of_replicas, *judged]
    removes = list(_removed(snapshot, target, dropped_hosts))
    return SpecPlan(source, storage, steps, risks, removes, list(_notes(target)))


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
