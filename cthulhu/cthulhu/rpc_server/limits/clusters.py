"""Limits of the resources whose objects each belong to a cluster."""

from __future__ import annotations

from contextlib import suppress
from itertools import pairwise
from typing import Any

from ...errors import ClusterLimited, Conflict, Invalid, NotFound
from ...monitoring.alerts.mutes import key_of
from ...rados.command_lines import parse
from ...requests.factory import input_of
from ...resource import ONLY_CLUSTERS, Query
from .base import Change, Everything, Limit


class OfCluster(Limit):
    """A caller with access to an object's cluster may do everything with the object."""

    field = "fsid"

    def shown(self, row: Any) -> Any:
        return row if getattr(row, self.field) in self.share.clusters else None

    def check_detail(self, identifier: str, name: str) -> None:
        self.get(identifier)

    def check_change(self, change: Change) -> None:
        if change.id is None:
            raise ClusterLimited.of(f"Creating a `{self.resource.name}`")
        self.get(change.id)


class Clusters(OfCluster):
    field = "id"


class Connections(Limit):
    def shown(self, row: Any) -> Any:
        return row if row.id in self.share.clusters else None


class FiltersItself(OfCluster):
    def list(self, query: Query) -> Any:
        only = {ONLY_CLUSTERS: sorted(self.share.clusters)}
        return self.resource.list(self.manager, self.fsid, query | only)


class RecoveryPlans(OfCluster):
    """A failover needs only the surviving cluster. The keeper checks what each call needs."""

    def shown(self, row: Any) -> Any:
        return row if self.share.clusters & {row.primary, row.secondary} else None

    def check_change(self, change: Change) -> None:
        if change.id is not None:
            self.get(change.id)


class Orchestrators(Clusters):
    def check_change(self, change: Change) -> None:
        super().check_change(change)
        if change.command in ("start_upgrade", "resume_upgrade"):
            # The clusters of a host share its packages
            self.share.require_own(self.manager.hosts.all(change.id))


class ClusterSpecs(OfCluster):
    """`declared/limits.py` checks the document."""

    def check_change(self, change: Change) -> None:
        name = change.id or ""
        fsid = self.manager.declared.fsids().get(name)
        if fsid not in self.share.clusters:
            if change.method != "PUT" and change.command not in ("plan", "adopt"):
                raise NotFound.of(self.resource.name, name)
            if fsid is not None:
                raise Conflict(f"The name {name} is taken: choose another", field="name")
        if change.command == "adopt":
            self.choose_cluster(change.attributes, "fsid")
            fsid = change.attributes["fsid"]
        if fsid is not None and change.command != "release":
            self.share.require_own(self.manager.hosts.all(fsid))


class AlertRules(Limit):
    """A rule for all clusters can be read, but not changed."""

    def shown(self, row: Any) -> Any:
        return row if row.fsid is None or row.fsid in self.share.clusters else None

    def check_change(self, change: Change) -> None:
        if change.id is not None and self.get(change.id).fsid is None:
            raise ClusterLimited.of("Changing a rule for all clusters")
        if change.id is None or "fsid" in change.attributes:
            self.choose_cluster(change.attributes, "fsid")


class AlertMutes(Limit):
    def shown(self, row: Any) -> Any:
        return row if self._fsid_of(row.id) is not None else None

    def check_change(self, change: Change) -> None:
        identifier = self.get(change.id).id if change.id else str(change.attributes.get("id"))
        fsid = self._fsid_of(identifier)
        if fsid is None:
            message = f"{identifier} is not the id of an alert_rule or of a possible alert"
            raise Invalid(message, field="id")
        if not fsid:
            raise ClusterLimited.of("Muting or unmuting a rule for all clusters")

    def _fsid_of(self, identifier: str) -> str | None:
        """The cluster that the mute affects. Empty: all; None: none of the caller's."""
        with suppress(ValueError, NotFound):
            rule, fsid, _ = key_of(identifier)
            of_rule = self.manager.alerts.rule(str(rule)).fsid or ""
            if {fsid, of_rule} <= {"", *self.share.clusters}:
                return fsid or of_rule
        return None


class Silences(OfCluster):
    def check_change(self, change: Change) -> None:
        if change.id is not None:
            self.get(change.id)
        elif change.attributes.get("fsid") not in [*self.share.clusters]:
            raise ClusterLimited.of("A silence that is not limited to one of your clusters")


class NotificationTargets(Limit):
    def shown(self, row: Any) -> Any:
        return row if row.clusters and self.share.clusters.issuperset(row.clusters) else None


class Programs(Everything):
    """The commands of Calamari's mgr module come back here with no limit."""

    def check_change(self, change: Change) -> None:
        program = parse(input_of("cli", "POST", "", {"command": change.attributes.get("command")}))
        words = program.arguments if program.tool == "ceph" else ()
        if "orch" in words or ("calamari", "login") in pairwise(words):
            raise ClusterLimited.of("Running `ceph orch` or `ceph calamari login`")
